package io.ringfence;

import java.util.Optional;

/**
 * The earlier name of {@link VersionStatus}, with the same components.
 *
 * @deprecated use {@link ReplicaStatus#versions}
 */
@Deprecated
public record RulesStatus(
        int known,
        int version,
        int oldest,
        Optional<String> halted,
        int knownFormat,
        int format,
        String knownShape,
        String shape,
        boolean manual) {
    /** Creates the status of a replica without shapes. */
    public RulesStatus(
            int known,
            int version,
            int oldest,
            Optional<String> halted,
            int knownFormat,
            int format) {
        this(known, version, oldest, halted, knownFormat, format, "", "", false);
    }

    /** Creates the status of a replica in data format 0. */
    public RulesStatus(int known, int version, int oldest, Optional<String> halted) {
        this(known, version, oldest, halted, 0, 0);
    }
}
