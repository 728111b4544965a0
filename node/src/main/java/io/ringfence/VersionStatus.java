package io.ringfence;

import io.ringfence.api.StateMachine;
import java.util.List;
import java.util.Optional;

/**
 * The release of one replica, and the one that is active: the {@link StateMachine#version}, the
 * data format, and the shape of the types.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param known the version that the replica's release supports
 * @param version the active version according to its log; 0 until all members have reported a
 *     version
 * @param oldest the lowest version of a command in its log
 * @param halted why the replica has stopped applying entries, if it met one that it cannot apply
 * @param knownFormat the highest data format that the replica reports
 * @param format the active data format, as the replica's log says
 * @param knownShape the id of the shape of its release's types. It is empty for codecs of your own
 * @param shape the id of the active shape, as the replica's log says; empty if there is none
 * @param manual whether its node has {@code ringfence.activation = manual}
 * @param rolledBack whether its release is from before the active one
 * @param laterNames the first few names that it then lacks, such as "the field card:State.note"
 * @param refusedEntities the last few entities that it has refused for such a name, as {@code
 *     kind/key}
 */
public record VersionStatus(
        int known,
        int version,
        int oldest,
        Optional<String> halted,
        int knownFormat,
        int format,
        String knownShape,
        String shape,
        boolean manual,
        boolean rolledBack,
        List<String> laterNames,
        List<String> refusedEntities) {}
