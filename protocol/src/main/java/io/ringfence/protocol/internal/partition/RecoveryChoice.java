package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.partition.ReplicaFinding.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides how a partition, or the placement table, continues after disks were lost (ADR 0071). It
 * goes by the replicas' own logs, because the table may be older than those. No step changes which
 * replica is chosen, so the nodes may take their steps in any order, and may decide again between
 * them.
 *
 * @param found the group's replicas on all nodes that have their disks
 * @param best the replica with the most recent log that can be used
 * @param majority whether the replicas can elect a leader as they are
 */
public record RecoveryChoice(
        List<ReplicaFinding> found, Optional<ReplicaFinding> best, boolean majority) {
    private static final Comparator<ReplicaFinding> BEST_FIRST =
            Comparator.comparing(ReplicaFinding::last)
                    .reversed()
                    .thenComparing(ReplicaFinding::kind)
                    .thenComparing(ReplicaFinding::node);

    /** What a node does with its replica. */
    public enum Step {
        NONE,
        /** The group continues from this replica's log. */
        CONTINUE,
        EMPTY
    }

    /** {@code quarantined} accepts a quarantined replica if no other has any entry. */
    public static RecoveryChoice of(List<ReplicaFinding> replicas, boolean quarantined) {
        List<ReplicaFinding> found = replicas.stream().sorted(BEST_FIRST).toList();
        Optional<ReplicaFinding> member = logs(found, Kind.MEMBER).findFirst();
        if (member.isPresent() && electsLeader(found, member.get().groupNonce())) {
            return new RecoveryChoice(found, member, true);
        }
        Optional<ReplicaFinding> best =
                Stream.concat(logs(found, Kind.SOURCE), member.stream()).min(BEST_FIRST);
        if (best.isEmpty() && quarantined) best = logs(found, Kind.QUARANTINED).findFirst();
        return new RecoveryChoice(found, best, false);
    }

    private static Stream<ReplicaFinding> logs(List<ReplicaFinding> found, Kind kind) {
        return found.stream().filter(each -> each.kind() == kind && each.hasEntries());
    }

    /** As in an election, a log whose new voters are lost does not block an older one. */
    private static boolean electsLeader(List<ReplicaFinding> found, String groupNonce) {
        return logs(found, Kind.MEMBER)
                .filter(log -> log.groupNonce().equals(groupNonce))
                .anyMatch(log -> log.quorum().isMetBy(electors(found, log)));
    }

    private static TreeSet<ReplicaId> electors(List<ReplicaFinding> found, ReplicaFinding log) {
        TreeSet<ReplicaId> electors = new TreeSet<>();
        for (ReplicaFinding each : found) {
            if (each.elects(log)) electors.add(ReplicaId.of(each.node()));
        }
        return electors;
    }

    public Optional<ReplicaFinding> on(String node) {
        return found.stream().filter(each -> each.node().equals(node)).findFirst();
    }

    /** Without a survivor nothing is emptied, because any remnant may be the last one. */
    public Step stepOf(String node) {
        if (best.isEmpty()) return Step.NONE;
        if (majority) return on(node).filter(this::isForeign).isPresent() ? Step.EMPTY : Step.NONE;
        if (best.get().node().equals(node)) return Step.CONTINUE;
        return on(node).isPresent() ? Step.EMPTY : Step.NONE;
    }

    /** Such a replica would reject the leader for ever. */
    private boolean isForeign(ReplicaFinding replica) {
        boolean trusted = replica.kind() == Kind.MEMBER || replica.kind() == Kind.SOURCE;
        return trusted
                && replica.hasEntries()
                && !replica.groupNonce().equals(best.orElseThrow().groupNonce());
    }
}
