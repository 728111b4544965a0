package io.ringfence.internal.node.partition;

import io.ringfence.GroupHandle;
import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The active state machine version, data format and shape of a group, and what delays the next
 * ones.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param version the active state machine version
 * @param next the highest version that any replica supports
 * @param missing the replicas that do not support the next version, or do not respond
 * @param earlier the replicas whose log has commands of an earlier version than the active one
 * @param format the active data format. A node can go back only to a build of Ringfence that
 *     supports it
 * @param nextFormat the highest data format that any replica reports
 * @param missingFormat the replicas that do not report the next data format, or do not respond
 * @param shape the id of the active shape of the group's types; empty if there is none
 * @param nextShape the id of another shape that a replica reports, or else the active one. The
 *     shape of a replica that was rolled back is never the next
 * @param missingShape the replicas that do not report the next shape, or do not respond
 * @param manual whether only {@link GroupHandle#activate} activates a release
 */
public record GroupRules(
        int version,
        int next,
        List<String> missing,
        List<String> earlier,
        int format,
        int nextFormat,
        List<String> missingFormat,
        String shape,
        String nextShape,
        List<String> missingShape,
        boolean manual) {

    /** Derives the versions from the result of {@link GroupHandle#cluster}. */
    public static GroupRules of(List<ReplicaStatus> replicas) {
        return of(replicas, replicas);
    }

    /**
     * For a group with partitions.
     *
     * @param nodes the replicas of the placement table, which report the release of each node
     * @param data the replicas of the partitions. Before data format 4 only they know the version
     */
    public static GroupRules of(List<ReplicaStatus> nodes, List<ReplicaStatus> data) {
        List<ReplicaStatus> all = Stream.concat(nodes.stream(), data.stream()).toList();
        int version = highest(all, VersionStatus::version);
        int next = Math.max(version, highest(all, VersionStatus::known));
        int format = highest(nodes, VersionStatus::format);
        int nextFormat = Math.max(format, highest(nodes, VersionStatus::knownFormat));
        String shape = activeShape(nodes);
        String nextShape = nextShape(nodes, shape);
        return new GroupRules(
                version,
                next,
                next == version ? List.of() : names(nodes, versions -> versions.known() < next),
                names(data, versions -> versions.oldest() < version),
                format,
                nextFormat,
                nextFormat == format
                        ? List.of()
                        : names(nodes, versions -> versions.knownFormat() < nextFormat),
                shape,
                nextShape,
                nextShape.equals(shape)
                        ? List.of()
                        : names(nodes, versions -> !versions.knownShape().equals(nextShape)),
                versions(nodes.stream()).anyMatch(VersionStatus::manual));
    }

    /** Shapes have no order, so the most recent log decides. */
    private static String activeShape(List<ReplicaStatus> replicas) {
        return versions(
                        replicas.stream()
                                .sorted(Comparator.comparing(ReplicaStatus::last).reversed()))
                .map(VersionStatus::shape)
                .findFirst()
                .orElse("");
    }

    private static String nextShape(List<ReplicaStatus> replicas, String active) {
        return versions(replicas.stream().filter(ReplicaStatus::reachable))
                .filter(each -> !each.rolledBack())
                .map(VersionStatus::knownShape)
                .filter(each -> !each.equals(active))
                .findFirst()
                .orElse(active);
    }

    private static Stream<VersionStatus> versions(Stream<ReplicaStatus> replicas) {
        return replicas.flatMap(each -> each.versions().stream());
    }

    private static int highest(List<ReplicaStatus> replicas, ToIntFunction<VersionStatus> of) {
        return versions(replicas.stream()).mapToInt(of).max().orElse(0);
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

    /** Whether a replica reports a version, a data format or a shape that is not active yet. */
    public boolean isPending() {
        return next > version || nextFormat > format || !nextShape.equals(shape);
    }

    /** The replicas that have to run the next release before all of it can be activated. */
    public List<String> waitingFor() {
        return Stream.of(missing, missingShape, missingFormat)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    /** A one-line summary; empty while there is only one version, and nothing is pending. */
    public Optional<String> summary() {
        if (isPending()) return Optional.of(pending());
        if (version <= 1) return Optional.empty();
        String still =
                earlier.isEmpty()
                        ? "no replica has commands of an earlier version, so the code for earlier"
                                + " versions can be removed"
                        : String.join(", ", earlier)
                                + " may still have commands of an earlier version";
        return Optional.of("state machine version %d is active; %s".formatted(version, still));
    }

    private String pending() {
        List<String> active = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        if (next > version) {
            active.add("state machine version " + version);
            waiting.add("version " + next);
        }
        if (!nextShape.equals(shape)) {
            active.add(named(shape));
            waiting.add(nextShape.isEmpty() ? "a release without a shape" : named(nextShape));
        }
        if (nextFormat > format) {
            active.add("data format " + format);
            waiting.add("data format " + nextFormat);
        }
        return "%s active; %s waiting for %s"
                .formatted(subject(active), subject(waiting), obstacle());
    }

    private static String named(String shape) {
        return shape.isEmpty() ? "no shape" : "shape " + shape;
    }

    private static String subject(List<String> parts) {
        return String.join(" and ", parts) + (parts.size() == 1 ? " is" : " are");
    }

    private String obstacle() {
        String nodes = String.join(", ", waitingFor());
        if (!manual || version == 0) return nodes.isEmpty() ? "each member" : nodes;
        return (nodes.isEmpty() ? "" : nodes + ", and then for ")
                + "ringfence activate. Until then every node can be rolled back";
    }
}
