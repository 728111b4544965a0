package io.ringfence;

import io.ringfence.api.StateMachine;
import java.util.Optional;

/**
 * The state machine versions of one replica: {@link StateMachine#version}.
 *
 * @param known the version that the replica's release supports
 * @param version the active version according to its log; 0 until all members have reported a
 *     version
 * @param oldest the lowest version of a command in its log
 * @param halted why the replica has stopped applying entries, if it met one that it cannot apply
 * @param knownFormat the highest data format that the replica reports. It is 0 for a build that is
 *     older than data formats, and for a built-in state machine on a build before format 3
 * @param format the active data format, as the replica's log says
 */
public record VersionStatus(
        int known, int version, int oldest, Optional<String> halted, int knownFormat, int format) {}
