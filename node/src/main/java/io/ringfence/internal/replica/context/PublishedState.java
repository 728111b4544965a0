package io.ringfence.internal.replica.context;

import io.ringfence.Failover;
import io.ringfence.SnapshotFailure;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.leader.Candidates;
import io.ringfence.protocol.internal.leader.ClockReport;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * The state of one group on one node that other threads may read. Each field has one writer: the
 * replica, the router, or the leader while it is on this node.
 */
public final class PublishedState {
    /** The state of the replica after its last step. */
    public record View(ReplicaState state, VolatileState volatileState, EntryId applied) {}

    /** The sessions of the local replica after an entry, and that entry's steady time. */
    public record AppliedSessions(Index at, Sessions sessions, long steadyMillis) {}

    /** The state of the local replica after an entry, and its timers and outboxes in the heap. */
    public record AppliedState(EntryId at, Object state, PendingEffects effects) {}

    private volatile Optional<View> replica = Optional.empty();
    private volatile AppliedSessions sessions = new AppliedSessions(Index.ZERO, Sessions.NONE, 0);
    private volatile Optional<AppliedState> state = Optional.empty();
    private final Signal changes = new Signal();
    private volatile Candidates candidates = Candidates.NONE;
    private volatile ServingState serving = new ServingState.NotServing("no leader is known yet");
    private volatile Optional<LeaderState> leader = Optional.empty();
    private volatile Optional<EntryId> fence = Optional.empty();
    private volatile Optional<Failover> lastFailover = Optional.empty();
    private volatile Optional<SnapshotFailure> snapshotFailure = Optional.empty();
    private volatile List<String> clockWarnings = List.of();
    private volatile long purgedEvent;
    private volatile Runnable onHalt = () -> {};
    private final ReplicaIdentity identity = new ReplicaIdentity();
    private final OverdueTasks overdueTasks = new OverdueTasks();
    private final List<Runnable> fenceListeners = new CopyOnWriteArrayList<>();

    private final Set<ReplicaId> handOvers = ConcurrentHashMap.newKeySet();

    /** Empty until the replica has replayed its journal. */
    public Optional<View> replica() {
        return replica;
    }

    public void replica(View now) {
        boolean halts = now.volatileState().halted().isPresent() && halted().isEmpty();
        replica = Optional.of(now);
        identity.read(now.state());
        noteServed();
        changes.signal();
        if (halts) onHalt.run();
    }

    private void noteServed() {
        if (identity.hasServed() || !(serving instanceof ServingState.Serving leading)) return;
        if (replica.filter(view -> !leading.isAheadOf(view.applied())).isPresent()) {
            identity.served();
        }
    }

    ReplicaIdentity identity() {
        return identity;
    }

    /** A full group recognizes a retry by these sessions. */
    public AppliedSessions applied() {
        return sessions;
    }

    public void applied(EntryId at, Sessions now, long steadyMillis) {
        sessions = new AppliedSessions(at.index(), now, steadyMillis);
    }

    /** Empty while the replica has no state, and unless the inspector or a scan may read it. */
    public Optional<AppliedState> state() {
        return state;
    }

    public void state(EntryId at, Object now, PendingEffects effects) {
        state = Optional.ofNullable(now).map(any -> new AppliedState(at, now, effects));
        changes.signal();
    }

    /** Waits until the {@link #state()} has the entry at that index. Returns false on timeout. */
    public boolean awaitState(Index at, Duration atMost) throws InterruptedException {
        return await(() -> state.filter(now -> !now.at().index().isBefore(at)).isPresent(), atMost);
    }

    /**
     * Waits for a condition on the {@link #state()} or the {@link #replica()}. Returns false on
     * timeout.
     */
    public boolean await(BooleanSupplier condition, Duration atMost) throws InterruptedException {
        return changes.await(condition, atMost);
    }

    /** The replica's log, if it has that applied entry, or a snapshot has replaced the entry. */
    public Optional<Log> logWith(EntryId applied) {
        return replica.map(view -> view.state().log())
                .filter(log -> log.holds(applied) || log.base().index().isAfter(applied.index()));
    }

    /** Waits for {@link #logWith}, because an entry is applied before it is written (ADR 0031). */
    public Optional<Log> awaitLog(EntryId applied, Duration atMost) throws InterruptedException {
        await(() -> logWith(applied).isPresent(), atMost);
        return logWith(applied);
    }

    /** The candidates that the replica has responded to. */
    public Candidates candidates() {
        return candidates;
    }

    public void candidates(Candidates now) {
        candidates = now;
    }

    /** Replaces the listener that the replica's thread calls when it halts. Must not block. */
    public void onHalt(Runnable listener) {
        onHalt = listener;
    }

    private Optional<String> halted() {
        return replica.flatMap(view -> view.volatileState().halted());
    }

    /** Why the replica applies no more entries, if it has failed or halted. */
    public Optional<String> stopped() {
        if (!(serving instanceof ServingState.Poisoned failed)) return halted();
        return Optional.of("the replica on this node has failed: " + failed.cause());
    }

    /** The latest failure, until the replica has a snapshot at that entry or at a later one. */
    public Optional<SnapshotFailure> snapshotFailure() {
        Optional<Snapshot> newest = replica.flatMap(view -> view.state().snapshot());
        Index covered = newest.map(Snapshot::index).orElse(Index.ZERO);
        return snapshotFailure.filter(failure -> failure.at().index().isAfter(covered));
    }

    public void snapshotFailed(SnapshotFailure failure) {
        snapshotFailure = Optional.of(failure);
    }

    /** No journal row from this number on has an entry that the replica's snapshot has purged. */
    public long purgedEvent() {
        return purgedEvent;
    }

    public void purgedEvent(long number) {
        purgedEvent = number;
    }

    public ServingState serving() {
        return serving;
    }

    public void serving(ServingState now) {
        serving = now;
        noteServed();
    }

    /** The phase of the leader actor on this node; empty without one. */
    public Optional<LeaderPhase> phase() {
        return leader.map(LeaderState::phase);
    }

    /** Whether the leader on this node is ahead of the leader of that term; false without one. */
    public boolean isLeaderAheadOf(Term other) {
        return leader.filter(own -> own.isAheadOf(other)).isPresent();
    }

    /** The size of the log of the leader on this node; 0 without one. */
    public long leaderLogBytes() {
        return leader.flatMap(LeaderState::replication).map(r -> r.log().sizeBytes()).orElse(0L);
    }

    /** The last entry that the leader on this node has compacted; empty without a leader. */
    public Optional<EntryId> leaderLogBase() {
        return leader.flatMap(LeaderState::replication).map(r -> r.log().base());
    }

    void leader(Optional<LeaderState> now) {
        leader = now;
    }

    /** The replicated time while this node leads, and otherwise its wall clock. */
    public long timeMillis(Moment now) {
        return leader.map(state -> LeaderRules.timeMillis(LeaderRules.at(state, now)))
                .orElse(now.wallMillis());
    }

    /** The clocks as the leader on this node sees them at that moment. */
    Optional<ClockReport> clocks(Moment now) {
        return leader.flatMap(state -> ClockReport.of(LeaderRules.at(state, now)));
    }

    List<String> clockWarnings() {
        return clockWarnings;
    }

    public void clockWarnings(List<String> now) {
        clockWarnings = now;
    }

    /** The no-op entry of the leader on this node; empty unless that leader is serving. */
    public Optional<EntryId> fence() {
        return fence;
    }

    public void fence(Optional<EntryId> now) {
        fence = now;
        fenceListeners.forEach(Runnable::run);
    }

    /** Listeners are called when {@link #fence()} may have changed, and must not block. */
    public List<Runnable> fenceListeners() {
        return fenceListeners;
    }

    /**
     * The replicas that have handed their leadership to this node, and this node's own after an
     * operator's transfer. The reader removes those that it has seen.
     */
    public Set<ReplicaId> handOvers() {
        return handOvers;
    }

    public OverdueTasks overdueTasks() {
        return overdueTasks;
    }

    /** The last failover to this node. */
    Optional<Failover> lastFailover() {
        return lastFailover;
    }

    void lastFailover(Failover now) {
        lastFailover = Optional.of(now);
    }
}
