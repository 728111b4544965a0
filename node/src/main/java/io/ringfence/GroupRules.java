package io.ringfence;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The active state machine version and data format of a group, and the replicas that delay the next
 * ones.
 *
 * @param version the active state machine version
 * @param next the highest version that any replica supports
 * @param missing the replicas that do not support the next version, or do not respond
 * @param earlier the replicas whose log has commands of an earlier version than the active one
 * @param format the active data format. A node can go back only to a build of Ringfence that
 *     supports it
 * @param nextFormat the highest data format that any replica reports
 * @param missingFormat the replicas that do not report the next data format, or do not respond
 */
public record GroupRules(
        int version,
        int next,
        List<String> missing,
        List<String> earlier,
        int format,
        int nextFormat,
        List<String> missingFormat) {
    /** Creates the status of a group in data format 0. */
    public GroupRules(int version, int next, List<String> missing, List<String> earlier) {
        this(version, next, missing, earlier, 0, 0, List.of());
    }

    /** Derives the versions from the result of {@link GroupHandle#cluster}. */
    public static GroupRules of(List<ReplicaStatus> replicas) {
        int version = highest(replicas, VersionStatus::version);
        int next = Math.max(version, highest(replicas, VersionStatus::known));
        int format = highest(replicas, VersionStatus::format);
        int nextFormat = Math.max(format, highest(replicas, VersionStatus::knownFormat));
        return new GroupRules(
                version,
                next,
                next == version ? List.of() : names(replicas, versions -> versions.known() < next),
                names(replicas, versions -> versions.oldest() < version),
                format,
                nextFormat,
                nextFormat == format
                        ? List.of()
                        : names(replicas, versions -> versions.knownFormat() < nextFormat));
    }

    private static int highest(List<ReplicaStatus> replicas, ToIntFunction<VersionStatus> of) {
        return replicas.stream()
                .flatMap(each -> each.versions().stream())
                .mapToInt(of)
                .max()
                .orElse(0);
    }

    private static List<String> names(
            List<ReplicaStatus> replicas, Predicate<VersionStatus> condition) {
        return replicas.stream()
                .filter(
                        each ->
                                !each.reachable()
                                        || each.versions().map(condition::test).orElse(true))
                .map(ReplicaStatus::replica)
                .distinct()
                .toList();
    }

    /** A one-line summary; empty while there is only one version, and no data format is pending. */
    public Optional<String> summary() {
        if (nextFormat == format) return versionSummary();
        String formats =
                "data format %d is active; data format %d is waiting for %s"
                        .formatted(format, nextFormat, all(missingFormat));
        return Optional.of(
                versionSummary().map(summary -> summary + "; " + formats).orElse(formats));
    }

    private Optional<String> versionSummary() {
        if (next <= 1) return Optional.empty();
        if (next > version) {
            return Optional.of(
                    "state machine version %d is active; version %d is waiting for %s"
                            .formatted(version, next, all(missing)));
        }
        String still =
                earlier.isEmpty()
                        ? "no replica has commands of an earlier version, so the code for earlier"
                                + " versions can be removed"
                        : all(earlier) + " may still have commands of an earlier version";
        return Optional.of("state machine version %d is active; %s".formatted(version, still));
    }

    private static String all(List<String> replicas) {
        return replicas.isEmpty() ? "each member" : String.join(", ", replicas);
    }
}
