package io.ringfence.internal.replica.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.ringfence.Failover;
import io.ringfence.machines.LeaseReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.ClockReport;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Membership;
import io.ringfence.protocol.internal.leader.Progress;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;

/** The metrics of the leader on one node; its actor updates them. */
public final class LeaderMetrics {
    private final MeterFactory meters;
    private final Clock clock;
    private final Timer commit;
    private final AtomicLong commitNanos = new AtomicLong();
    private final Timer read;
    private final Counter lateAnswers;
    private final Counter retries;
    private final Counter byLease;
    private final Counter fencedTokens;
    private final Counter failovers;
    private final Map<LeaderPhase, Counter> entered = new EnumMap<>(LeaderPhase.class);

    /** The meters for each peer. They exist only while the leader replicates. */
    private final List<Meter> peerMeters = new ArrayList<>();

    /** The entry of the last membership change when the peer meters were created. */
    private EntryId peerMetersAt = EntryId.ZERO;

    private final List<Meter> failoverMeters = new ArrayList<>();
    private volatile Optional<LeaderState> leaderState = Optional.empty();

    LeaderMetrics(MeterFactory meters) {
        this.meters = meters;
        this.clock = meters.clock();
        this.commit =
                meters.latency(
                        "ringfence.commit.latency",
                        "Time from when the leader received a command until it was committed "
                                + "and applied.");
        this.read =
                meters.latency(
                        "ringfence.read.latency",
                        "Time from when the leader received a query until it was answered.");
        this.lateAnswers =
                meters.counter(
                        "ringfence.late.answers",
                        "Responses that were ignored, because they belong to an older campaign,"
                                + " stream or epoch.");
        this.retries =
                meters.counter(
                        "ringfence.leader.retries",
                        "Steps that were retried after the leader's own replica had failed.");
        this.byLease =
                meters.counter(
                        "ringfence.reads.by.lease",
                        "Reads that the leader served under its read lease, without a quorum"
                                + " round.");
        this.fencedTokens =
                meters.counter(
                        "ringfence.fenced.tokens",
                        "Requests that were rejected because their token does not hold the lease.");
        this.failovers = meters.counter("ringfence.failovers", "Failovers to this node.");
        for (LeaderPhase phase : LeaderPhase.values()) {
            entered.put(
                    phase,
                    meters.with("phase", Labels.of(phase))
                            .counter(
                                    "ringfence.phases.entered",
                                    "How often the leader on this node entered the phase."));
        }
        gauge("ringfence.pending.entries", null, "Entries not yet committed.", this::pending);
        gauge("ringfence.pending.size", "bytes", "Their size.", Replication::pendingBytes);
        meters.gauge(
                "ringfence.clock.ahead",
                "seconds",
                "How far the replicated time is ahead of the time that a majority"
                        + " of the voters has reached.",
                () -> clockSeconds(r -> Optional.of(r.aheadMillis())));
    }

    /** Not a number unless this node leads, and knows the value. */
    private double clockSeconds(Function<ClockReport, Optional<Long>> millis) {
        return leaderState
                .flatMap(ClockReport::of)
                .flatMap(millis)
                .map(value -> value / 1_000.0)
                .orElse(Double.NaN);
    }

    private double clockDifference(ReplicaId peer) {
        return clockSeconds(report -> Optional.ofNullable(report.differenceMillis().get(peer)));
    }

    private void gauge(
            String name, String unit, String description, ToDoubleFunction<Replication> value) {
        meters.gauge(name, unit, description, () -> replicated(value));
    }

    private double replicated(ToDoubleFunction<Replication> value) {
        return leaderState.flatMap(LeaderState::replication).map(value::applyAsDouble).orElse(0.0);
    }

    private double pending(Replication replication) {
        return replication.log().lastId().index().value() - replication.commitIndex().value();
    }

    /** Called after each step of the leader. */
    public void update(LeaderState state) {
        Optional<LeaderState> before = leaderState;
        leaderState = Optional.of(state);
        if (before.isEmpty() || before.get().phase() != state.phase()) {
            entered.get(state.phase()).increment();
        }
        long newRetries =
                state.retryState().retries() - before.map(b -> b.retryState().retries()).orElse(0L);
        if (newRetries > 0) retries.increment((double) newRetries);
        long late = state.lateAnswers() - before.map(LeaderState::lateAnswers).orElse(0L);
        if (late > 0) lateAnswers.increment((double) late);
        long leased = state.readsByLease() - before.map(LeaderState::readsByLease).orElse(0L);
        if (leased > 0) byLease.increment((double) leased);
        if (state.replication().isPresent()) {
            registerPeerMeters(state.replication().get().membership());
        } else if (!peerMeters.isEmpty()) removePeerMeters();
    }

    /** Called when the leader has stopped. */
    public void clear() {
        leaderState = Optional.empty();
        removePeerMeters();
    }

    private void registerPeerMeters(Membership membership) {
        if (!peerMeters.isEmpty() && membership.changedBy().equals(peerMetersAt)) return;
        removePeerMeters();
        peerMetersAt = membership.changedBy();
        for (ReplicaId peer : membership.members().all()) {
            peerMeters.addAll(peerGauges(peer, membership.members()));
        }
    }

    private List<Gauge> peerGauges(ReplicaId peer, Members members) {
        MeterFactory own = meters.with("peer", peer.name());
        return List.of(
                own.with("kind", kind(peer, members), "aim", targetRole(peer, members))
                        .gauge(
                                "ringfence.member",
                                "1 for each member, labelled with its current role and its target"
                                        + " role.",
                                () -> 1),
                own.gauge(
                        "ringfence.lag.entries",
                        "Entries of the leader's log that the replica has not acknowledged yet.",
                        () -> peerValue(peer, LeaderMetrics::lag)),
                own.gauge(
                        "ringfence.inflight.appends",
                        "Appends that the replica has not acknowledged yet.",
                        () -> peerValue(peer, (r, p) -> p.inFlight().size())),
                own.gauge(
                        "ringfence.peer.silence",
                        "seconds",
                        "Time since the replica last responded.",
                        () -> silence(peer)),
                own.gauge(
                        "ringfence.peer.clock.difference",
                        "seconds",
                        "How far the replica's wall clock is ahead of the agreed time.",
                        () -> clockDifference(peer)));
    }

    /** The role of a learner once it has caught up. */
    private static String targetRole(ReplicaId peer, Members members) {
        Members.Aim aim = members.learners().getOrDefault(peer, Members.Aim.NONE);
        return aim.votes() ? aim.inPlaceOf().map(voter -> "replaces " + voter).orElse("votes") : "";
    }

    private static String kind(ReplicaId peer, Members members) {
        if (members.learners().containsKey(peer)) return "learner";
        if (!members.areChanging()) return "voter";
        if (!members.voters().containsKey(peer)) return "leaving";
        return members.before().containsKey(peer) ? "voter" : "joining";
    }

    private void removePeerMeters() {
        peerMeters.forEach(meters::remove);
        peerMeters.clear();
    }

    private double peerValue(ReplicaId peer, ToDoubleBiFunction<Replication, Progress> value) {
        return leaderState
                .flatMap(LeaderState::replication)
                .filter(r -> r.progress().containsKey(peer))
                .map(r -> value.applyAsDouble(r, r.progress().get(peer)))
                .orElse(Double.NaN);
    }

    private static double lag(Replication replication, Progress progress) {
        return replication.log().lastId().index().value() - progress.match().value();
    }

    private double silence(ReplicaId peer) {
        long now = leaderState.map(s -> s.clock().nowMillis()).orElse(0L);
        return peerValue(peer, (r, p) -> (now - p.heardAtMillis()) / 1_000.0);
    }

    /** The current time, for measuring a duration later. */
    public long now() {
        return clock.monotonicTime();
    }

    public void committed(long startNanos) {
        long nanos = clock.monotonicTime() - startNanos;
        commit.record(nanos, TimeUnit.NANOSECONDS);
        commitNanos.lazySet(commitNanos.get() + nanos);
    }

    /** The sum of all commit latencies, also without a registry. Any thread may read it. */
    public long commitNanos() {
        return commitNanos.get();
    }

    /** Whether a state machine's reply counts as a {@link #fencedToken}. */
    public static boolean isFencedToken(Object reply) {
        return reply instanceof LeaseReply.Fenced;
    }

    /** Counts each fenced request once, not once per replica. */
    public void fencedToken() {
        fencedTokens.increment();
    }

    public void read(long startNanos) {
        read.record(clock.monotonicTime() - startNanos, TimeUnit.NANOSECONDS);
    }

    public void failedOver(Failover last) {
        failovers.increment();
        failoverMeters.forEach(meters::remove);
        failoverMeters.clear();
        last.millis().forEach((phase, millis) -> failoverMeters.add(phaseGauge(phase, millis)));
    }

    private Gauge phaseGauge(Failover.Phase phase, long millis) {
        return meters.with("phase", Labels.of(phase))
                .gauge(
                        "ringfence.failover.phase",
                        "seconds",
                        "Time from when the loss was noticed to the end of each phase of"
                                + " the last failover.",
                        () -> millis / 1_000.0);
    }
}
