package io.ringfence;

import java.util.List;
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
        boolean manual,
        boolean rolledBack,
        List<String> laterNames,
        List<String> refusedEntities) {
    /** Creates the status of a replica that was not rolled back. */
    public RulesStatus(
            int known,
            int version,
            int oldest,
            Optional<String> halted,
            int knownFormat,
            int format,
            String knownShape,
            String shape,
            boolean manual) {
        this(
                known,
                version,
                oldest,
                halted,
                knownFormat,
                format,
                knownShape,
                shape,
                manual,
                false,
                List.of(),
                List.of());
    }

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
