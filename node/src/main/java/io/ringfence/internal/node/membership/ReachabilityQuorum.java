package io.ringfence.internal.node.membership;

import io.ringfence.protocol.ReplicaId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which members a quorum of the voters cannot reach, from each voter's recent report. The
 * caller supplies the time.
 *
 * @param <M> a member of the cluster
 */
final class ReachabilityQuorum<M> {
    private final ReplicaId self;
    private final long ttlMillis;
    private final Map<ReplicaId, Report<M>> reports = new HashMap<>();

    /** The report of the voter on the member {@code at}. */
    private record Report<M>(M at, Set<M> unreached, long atMillis) {}

    /** Reports expire after {@code ttlMillis}. */
    ReachabilityQuorum(ReplicaId self, long ttlMillis) {
        this.self = self;
        this.ttlMillis = ttlMillis;
    }

    /** Only the last report of a voter counts. */
    void recordReport(ReplicaId voter, M at, Collection<M> unreached, long nowMillis) {
        reports.put(voter, new Report<>(at, Set.copyOf(unreached), nowMillis));
    }

    /**
     * Members that neither this voter nor a majority of the voters can reach. A report counts only
     * if its voter and this one reach each other. So no member is downed after a pause of all
     * nodes, and an isolated node has only its own vote.
     */
    Set<M> condemned(Set<ReplicaId> voters, long nowMillis) {
        Set<M> condemned = new HashSet<>();
        Optional<Report<M>> own = fresh(self, nowMillis);
        if (own.isEmpty() || !voters.contains(self)) return condemned;
        int quorum = voters.size() / 2 + 1;
        List<Report<M>> connected = connectedReports(own.get(), voters, nowMillis);
        for (M member : own.get().unreached()) {
            long accusers =
                    connected.stream()
                            .filter(report -> report.unreached().contains(member))
                            .count();
            if (accusers >= quorum) condemned.add(member);
        }
        return condemned;
    }

    /**
     * Members that this voter cannot reach, but that a voter connected to it in both directions
     * can: a link is down, not a node. Never includes {@link #condemned} members.
     */
    Set<M> vouchedFor(Set<ReplicaId> voters, long nowMillis) {
        Set<M> vouchedFor = new HashSet<>();
        Optional<Report<M>> own = fresh(self, nowMillis);
        if (own.isEmpty() || !voters.contains(self)) return vouchedFor;
        List<Report<M>> connected = connectedReports(own.get(), voters, nowMillis);
        for (M member : own.get().unreached()) {
            if (connected.stream().anyMatch(report -> !report.unreached().contains(member))) {
                vouchedFor.add(member);
            }
        }
        vouchedFor.removeAll(condemned(voters, nowMillis));
        return vouchedFor;
    }

    /**
     * Whether neither the reachable nor the unreachable voters are a majority, because the rest was
     * downed. No quorum could agree on a downing then, and Akka admits no node while a member is
     * unreachable.
     */
    boolean isQuorumLost(Set<ReplicaId> voters, Set<ReplicaId> reached, Set<ReplicaId> missed) {
        int quorum = voters.size() / 2 + 1;
        return voters.contains(self) && reached.size() < quorum && missed.size() < quorum;
    }

    /** Whether any voter reports an unreachable member. */
    boolean anyReportsUnreachable(Set<ReplicaId> voters, long nowMillis) {
        for (ReplicaId voter : voters) {
            Report<M> report = reports.get(voter);
            if (report != null && isFresh(report, nowMillis) && !report.unreached().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private List<Report<M>> connectedReports(Report<M> own, Set<ReplicaId> voters, long nowMillis) {
        return voters.stream()
                .flatMap(voter -> fresh(voter, nowMillis).stream())
                .filter(report -> areConnected(own, report))
                .toList();
    }

    private static <M> boolean areConnected(Report<M> own, Report<M> other) {
        return !own.unreached().contains(other.at()) && !other.unreached().contains(own.at());
    }

    private Optional<Report<M>> fresh(ReplicaId voter, long nowMillis) {
        return Optional.ofNullable(reports.get(voter)).filter(report -> isFresh(report, nowMillis));
    }

    private boolean isFresh(Report<M> report, long nowMillis) {
        return nowMillis - report.atMillis() <= ttlMillis;
    }
}
