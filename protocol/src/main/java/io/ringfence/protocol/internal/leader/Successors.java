package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/** Finds the replicas that leadership can be transferred to. */
public final class Successors {
    /** A replica that lags by at most this many entries catches up quickly. */
    private static final long LAG_MAX = 1_000;

    private Successors() {}

    /**
     * The most up-to-date other replica in {@code among} that could lead now, if any. One whose log
     * stays full comes last, because it would accept no command.
     */
    public static Optional<ReplicaId> best(LeaderState state, Set<ReplicaId> among) {
        if (!state.phase().replicates()) return Optional.empty();
        ReplicaId here = state.seat().localReplica();
        Replication r = state.replication().orElseThrow();
        return r.progress().values().stream()
                .filter(p -> among.contains(p.replica()) && !p.replica().equals(here))
                .filter(p -> obstacle(state, p.replica()).isEmpty())
                .max(
                        Comparator.comparing((Progress p) -> !LeaderLogLimit.staysFull(r.log(), p))
                                .thenComparing(Progress::match)
                                .thenComparing(Progress::replica, Comparator.reverseOrder()))
                .map(Progress::replica);
    }

    /** The human-readable reason why that replica's node cannot lead now; empty if it can. */
    public static Optional<String> obstacle(LeaderState state, ReplicaId replica) {
        if (!state.phase().replicates()) return Optional.of("the leader does not serve yet");
        LeaderStep step = new LeaderStep(state);
        Replication r = step.replication();
        Progress p = r.progress().get(replica);
        if (p == null || !p.open() || !LeaderQuorum.isResponsive(step, p)) {
            return Optional.of(replica + ": it does not answer");
        }
        Standing standing = p.standing().orElseThrow();
        if (standing.isRecovering()) {
            return Optional.of(replica + ": it is recovering, without a vote");
        }
        if (!SafetyRules.ALL.acknowledgementCounts(standing, step.members())) {
            return Optional.of(replica + ": it is not a voter");
        }
        if (p.match().value() + LAG_MAX < r.commitIndex().value()) {
            return Optional.of(replica + ": it is behind");
        }
        return LeaderVersions.obstacle(step, p);
    }

    /** Whether that replica has every entry of the leader's log. */
    public static boolean isCaughtUp(LeaderState state, ReplicaId replica) {
        Optional<Replication> r = state.replication();
        return r.isPresent()
                && r.get().progress().containsKey(replica)
                && r.get().progress().get(replica).match().equals(r.get().log().lastId().index());
    }
}
