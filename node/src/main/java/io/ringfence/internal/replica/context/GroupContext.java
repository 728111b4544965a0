package io.ringfence.internal.replica.context;

import io.ringfence.Failover;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.memory.MemoryBudget;
import io.ringfence.internal.replica.memory.SkippedSnapshots;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.internal.replica.metrics.Traces;
import io.ringfence.internal.replica.state.HeapStorage;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.Candidates;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Roster;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What the actors of one group on one node share.
 *
 * @param errors where the leader and the replica log the errors of the state machine
 * @param warmup whether the group exists only in memory, to warm up the JVM. It has no nodes, and
 *     its leader does not log
 * @param placed for a partition, the replicas that the placement table names now
 */
public record GroupContext(
        Roster roster,
        Settings settings,
        GroupClock clock,
        PublishedState published,
        GroupMetrics metrics,
        GroupTypes types,
        GroupEffects effects,
        Traces traces,
        MachineErrors errors,
        LeaderDecisions decisions,
        MemoryBudget budget,
        boolean warmup,
        Optional<Supplier<Set<ReplicaId>>> placed,
        StateStorage storage) {
    /** A warm-up group, whose only voter is named like this node's replica. */
    public static GroupContext forWarmup(Settings settings) {
        return new GroupContext(
                Roster.of("warm-up", settings.replica().name()),
                settings,
                GroupClock.system(),
                new PublishedState(),
                GroupMetrics.none(),
                GroupTypes.none(),
                GroupEffects.none(),
                Traces.NONE,
                new MachineErrors(""),
                LeaderDecisions.none(),
                new MemoryBudget(settings.budgetBytes(), () -> 1),
                true,
                Optional.empty(),
                new HeapStorage());
    }

    public ReplicaId replica() {
        return settings().replica();
    }

    /** The members of the group, as far as this node knows them. */
    public KnownMembers members() {
        return new KnownMembers(roster, replica(), published);
    }

    public ReplicaIdentity identity() {
        return published.identity();
    }

    public boolean isPartition() {
        return placed.isPresent();
    }

    public String group() {
        return roster.group();
    }

    public LeaderRules leaderRules() {
        return LeaderRules.of(
                settings().snapshots(),
                SkippedSnapshots.of(settings).atMost().among(budget.groups()),
                settings().times(),
                decisions.fixedState());
    }

    /** Records a response of the local replica: see {@link Candidates#after}. */
    public void recordResponse(Response response, boolean sent) {
        long timeoutMillis = settings().leader().electionTimeoutMillis();
        published.candidates(
                published.candidates().after(response, sent, clock.nowMillis(), timeoutMillis));
    }

    /** Publishes the state of the leader on this node. */
    public void publishLeader(LeaderState state) {
        published.leader(Optional.of(state));
        decisions.afterStep(state);
        metrics.leader().update(state);
    }

    /** Publishes that this node has no leader. */
    public void clearLeader() {
        decisions.forget();
        published.leader(Optional.empty());
        metrics.leader().clear();
    }

    /** Records a completed failover to this node. */
    public void failedOver(Failover last) {
        published.lastFailover(last);
        metrics.leader().failedOver(last);
    }
}
