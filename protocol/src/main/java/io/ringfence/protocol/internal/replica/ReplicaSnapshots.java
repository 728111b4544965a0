package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotPositions;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.message.Local.SnapshotWritten;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage.FetchChunk;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The rules for a replica's own snapshots and digests: where they are taken, how far the log is
 * compacted, and which replicas may read them.
 */
final class ReplicaSnapshots {
    /** Older positions are useless, because each replica reports the newest that it passed. */
    private static final int FINGERPRINTS_MAX = 8;

    /** A snapshot stays pinned for this many retransmission intervals after the last request. */
    private static final int PIN_RETRANSMISSIONS = 10;

    private final SafetyRules rules;
    private final SnapshotSettings settings;

    ReplicaSnapshots(SafetyRules rules, SnapshotSettings settings) {
        this.rules = rules;
        this.settings = settings;
    }

    /**
     * Applies the entries after {@code from} up to {@code to}. It pauses wherever a snapshot or
     * digest is due, so that these reflect exactly that entry.
     */
    List<Action> applying(ReplicaState s, Index from, Index to) {
        return applying(s, from, to, rules.newestPosition(settings, s.log(), from, to));
    }

    /** Like {@link #applying}, after the commit index moved. The snapshot may be skipped. */
    List<Action> advancing(ReplicaState s, VolatileState volatileState, Index from, Index to) {
        if (isApplySuspended(s, volatileState)) return List.of();
        Index snapshot = rules.newestPosition(settings, s.log(), from, to);
        if (snapshot.isAfter(from) && maySkip(s, volatileState.skipping())) {
            long stateBytes = s.snapshot().map(Snapshot::stateBytes).orElse(0L);
            snapshot = volatileState.skipping().newest(settings, s.log(), from, to, stateBytes);
        }
        return applying(s, from, to, snapshot);
    }

    /** No other replica can rebuild a sole voter, so it needs its previous snapshot, or a file. */
    private static boolean maySkip(ReplicaState s, SnapshotSkipping skipping) {
        if (skipping.secondCopy()) return true;
        return !skipping.equals(SnapshotSkipping.NONE)
                && s.founding()
                        .filter(f -> s.log().memberHistory().members(f).voters().size() > 1)
                        .isPresent();
    }

    /**
     * Whether applying is suspended while the previous snapshot is restored. The refused snapshot
     * stays until the previous one proves intact.
     */
    static boolean isApplySuspended(ReplicaState s, VolatileState volatileState) {
        return volatileState.unreported().restoring() && s.snapshots().refused().isPresent();
    }

    /** Like {@link #applying}, and retakes the refused snapshot at {@code to}. */
    List<Action> retaking(ReplicaState s, Index from, Index to) {
        return applying(s, from, to, to);
    }

    private List<Action> applying(ReplicaState s, Index from, Index to, Index snapshot) {
        List<Action> actions = new ArrayList<>();
        Index applied = Index.ZERO;
        if (s.takesSnapshots()) {
            for (Index at : positions(snapshot, from, to)) {
                actions.add(new Action.Apply(at));
                EntryId id = s.log().idAt(at).orElseThrow();
                actions.add(new Action.TakeFingerprint(id));
                if (at.equals(snapshot) && mayTake(s, at)) {
                    actions.add(new Action.TakeSnapshot(rules.stamp(s.log(), at)));
                }
                applied = at;
            }
        }
        if (to.isAfter(applied)) actions.add(new Action.Apply(to));
        return actions;
    }

    /** Whether the data format at that entry allows a snapshot. */
    boolean mayTake(ReplicaState s, Index at) {
        return rules.runsIn(s.log().format(at));
    }

    /** See {@link ReplicaRules#relieve}. */
    List<Action> relieving(
            ReplicaState s, VolatileState volatileState, Index applied, boolean urgent) {
        LogLimit limit = volatileState.logLimit();
        if (!urgent && s.log().sizeBytes() <= limit.highBytes()) return List.of();
        // The state machine may be ahead of the rules, which would then pass that entry again.
        boolean level = applied.equals(s.commitIndex().max(volatileState.commitIndex()));
        if (!level || !s.takesSnapshots() || isApplySuspended(s, volatileState)) return List.of();
        if (!mayTake(s, applied)) return List.of();
        if (bytesAfterSnapshot(s, applied) <= limit.tailBytes()) return List.of();
        return List.of(new Action.TakeSnapshot(rules.stamp(s.log(), applied)));
    }

    /** The size of the entries up to {@code last} that no snapshot includes. */
    static long bytesAfterSnapshot(ReplicaState s, Index last) {
        Log log = s.log();
        Index first = s.snapshot().map(Snapshot::index).orElse(log.base().index());
        return log.totalBytes(last.max(first).min(log.lastId().index())) - log.totalBytes(first);
    }

    /** Whether a snapshot position lies in {@code (from, to]}, even one that will be skipped. */
    boolean mayBeDue(ReplicaState s, Index from, Index to) {
        return rules.newestPosition(settings, s.log(), from, to).value() > 0;
    }

    private SortedSet<Index> positions(Index snapshot, Index from, Index to) {
        TreeSet<Index> positions = new TreeSet<>();
        if (snapshot.value() > 0) positions.add(snapshot);
        long every = settings.fingerprintEveryEntries();
        Index at = SnapshotPositions.newestMultiple(every, from, to);
        for (int i = 0; i < FINGERPRINTS_MAX && at.isAfter(from); i++) {
            positions.add(at);
            at = Index.of(Math.max(0, at.value() - every));
        }
        return positions;
    }

    /** Records a written snapshot with an event, which may also compact the log. */
    ReplicaDecision onWritten(ReplicaState s, VolatileState volatileState, SnapshotWritten m) {
        Snapshot taken = m.snapshot();
        if (s.pendingFirstEntry().equals(Optional.of(taken.at()))) {
            ReplicaDecision begun = GroupRecovery.onInitialStateWritten(taken);
            ReplicaState after = ReplicaRules.fold(s, begun.events());
            List<Action> actions = new ArrayList<>(begun.actions());
            actions.add(drop(after, volatileState, taken.index()));
            return new ReplicaDecision(begun.events(), actions);
        }
        boolean newer =
                s.snapshot().isEmpty() || s.snapshot().get().index().isBefore(taken.index());
        // A rebuild may have started meanwhile, and dropped the log behind this snapshot.
        if (!newer || !s.takesSnapshots() || !s.log().holds(taken.at())) {
            return ReplicaDecision.act(drop(s, volatileState, taken.index()));
        }
        Optional<String> difference = difference(s, taken.fingerprint());
        if (difference.isPresent()) {
            ReplicaDecision damaged = ReplicaRules.quarantine(volatileState, difference.get());
            List<Action> actions = new ArrayList<>(damaged.actions());
            actions.add(drop(s, volatileState.withoutLeader(), taken.index()));
            return new ReplicaDecision(damaged.events(), actions);
        }
        Index cut =
                SnapshotPositions.compactionIndex(
                        settings, volatileState.logLimit(), s.log(), taken.index(), s.snapshot());
        // A full or idle group gets no further entry, so no later snapshot would free that room.
        Optional<Snapshot> costly =
                s.snapshot().filter(before -> taken.segmented() || before.bytes() > taken.bytes());
        if (m.needsRoom() && costly.isPresent()) cut = cut.max(costly.get().index().next());
        cut = cut.max(rules.purged(s.log(), taken.index()));
        EntryId base = s.log().idAt(cut).orElseThrow();
        Snapshot recorded = taken.withCopyOf(taken.copyOf().or(() -> copyOf(s, volatileState)));
        List<Event> events = List.of(new Event.SnapshotTaken(recorded, base));
        ReplicaState after = ReplicaRules.fold(s, events);
        return new ReplicaDecision(
                events,
                List.of(
                        new Action.Keep(volatileState.withNewSnapshot()),
                        drop(after, volatileState, taken.index())));
    }

    /** A state that was computed from an unconfirmed copy is such a copy too. */
    private static Optional<ReplicaId> copyOf(ReplicaState s, VolatileState volatileState) {
        return s.snapshots()
                .refused()
                .or(() -> s.snapshot().map(volatileState::asConfirmed))
                .flatMap(Snapshot::copyOf);
    }

    /** If a recomputed state differs from the refused snapshot, either one may be damaged. */
    Optional<String> difference(ReplicaState s, Fingerprint made) {
        return s.snapshots()
                .refused()
                .filter(refused -> !rules.isAsRecorded(refused, made))
                .map(
                        refused ->
                                "the state recomputed at "
                                        + made.at()
                                        + " is not what the refused snapshot "
                                        + refused.id()
                                        + " recorded");
    }

    /**
     * Removes snapshots that are not recorded, pinned or being received. It stops at {@code upTo},
     * because a later snapshot may be about to be recorded.
     */
    Action drop(ReplicaState s, VolatileState volatileState, Index upTo) {
        List<SnapshotId> inTransfer = new ArrayList<>();
        volatileState.transfer().ifPresent(t -> inTransfer.add(t.snapshot().id()));
        volatileState.snapshotPins().ifPresent(pins -> inTransfer.addAll(pins.snapshots()));
        List<SnapshotId> except = new ArrayList<>(rules.named(s.snapshots()));
        for (SnapshotId each : rules.spared(inTransfer)) {
            if (!except.contains(each)) except.add(each);
        }
        return new Action.DropChunks(upTo, except);
    }

    /** Releases expired pins, and removes the snapshots that only they kept. */
    List<Action> onTick(ReplicaState s, VolatileState volatileState) {
        long since = volatileState.nowMillis() - PIN_RETRANSMISSIONS * settings.retransmitMillis();
        VolatileState returned = volatileState.unpinning(pin -> pin.atMillis() <= since);
        if (returned.snapshotPins().equals(volatileState.snapshotPins())) {
            return List.of(new Action.Keep(volatileState));
        }
        Index upTo = Index.ZERO;
        for (SnapshotId each : volatileState.snapshotPins().orElseThrow().snapshots()) {
            upTo = upTo.max(each.index());
        }
        return List.of(new Action.Keep(returned), drop(s, returned, upTo));
    }

    /** Chunks are content-addressed, so any replica may fetch them, in any term. */
    ReplicaDecision onFetchChunk(ReplicaState s, VolatileState volatileState, FetchChunk m) {
        boolean held =
                s.snapshots().ids().contains(m.snapshot())
                        || volatileState
                                .snapshotPins()
                                .filter(l -> l.snapshots().contains(m.snapshot()))
                                .isPresent();
        if (held && s.standing().isVoter()) {
            return ReplicaDecision.act(
                    new Action.Keep(volatileState.pinning(m.from(), m.snapshot())),
                    new Action.SendChunk(m));
        }
        String reason = s.replica() + " does not hold the snapshot " + m.snapshot();
        return ReplicaDecision.act(
                new Action.SendChunkMessage(
                        m.from(),
                        new SnapshotChunkMessage.ChunkRefused(
                                s.replica(),
                                m.term(),
                                m.leader(),
                                m.snapshot(),
                                m.chunk(),
                                reason)));
    }

    Report report(ReplicaState s, VolatileState volatileState, boolean heartbeat) {
        Report whole =
                s.standing().isVoter()
                        ? votersReport(s, volatileState, heartbeat)
                        : recoveringReport(s, volatileState);
        return whole.shapedBy(Log.EMPTY);
    }

    private Report votersReport(ReplicaState s, VolatileState volatileState, boolean heartbeat) {
        VolatileState.PendingReport pending = volatileState.unreported();
        List<Fingerprint> fingerprints = new ArrayList<>(pending.fingerprints());
        // The previous snapshot may be the only one that this replica shares with the others.
        if (pending.snapshot()) {
            s.snapshots().before().ifPresent(before -> fingerprints.add(before.fingerprint()));
        }
        Optional<Snapshot> newest = s.snapshot().map(volatileState::asConfirmed);
        // The snapshot tells the leader that the digests are those of a copy.
        boolean ofCopy = !fingerprints.isEmpty() && newest.flatMap(Snapshot::copyOf).isPresent();
        boolean unread = ReplicaDiskCheck.isAwaited(s, volatileState);
        return new Report(
                fingerprints,
                heartbeat || pending.snapshot() || ofCopy ? newest : Optional.empty(),
                pending.restoring() || pending.halted().isPresent() || unread,
                pending.halted(),
                /* comparable= */ false,
                LogRoom.of(s.log(), volatileState.logLimit()));
    }

    /**
     * A recovering replica reports only what its readmission depends on. A halted one has no state
     * to compare, and neither has a group that takes no snapshots.
     */
    private Report recoveringReport(ReplicaState s, VolatileState volatileState) {
        boolean comparable =
                (settings.everyEntries() > 0 || s.snapshot().isPresent())
                        && volatileState.halted().isEmpty();
        boolean unread = ReplicaDiskCheck.isAwaited(s, volatileState);
        LogRoom room = LogRoom.of(s.log(), volatileState.logLimit());
        return new Report(List.of(), s.snapshot(), unread, Optional.empty(), comparable, room);
    }
}
