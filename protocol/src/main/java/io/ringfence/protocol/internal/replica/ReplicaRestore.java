package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local.FingerprintTaken;
import io.ringfence.protocol.internal.message.Local.SnapshotLost;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Restores the state machine at startup from the newest snapshot, or from the previous one if the
 * newest is damaged. If both are, the replica has to be rebuilt ({@code docs/adr/0009}).
 */
final class ReplicaRestore {
    private final ReplicaSnapshots snapshots;

    ReplicaRestore(ReplicaSnapshots snapshots) {
        this.snapshots = snapshots;
    }

    /** The state machine continues from its snapshot, and applies the committed entries. */
    ReplicaDecision onRecovered(ReplicaState s, VolatileState volatileState) {
        if (s.snapshot().isPresent()) {
            List<Action> actions = new ArrayList<>();
            actions.add(new Action.Keep(markRestoring(s, volatileState)));
            actions.addAll(restoring(s, volatileState, s.commitIndex()));
            return new ReplicaDecision(List.of(), actions);
        }
        if (s.pendingFirstEntry().isPresent()) {
            return new ReplicaDecision(
                    List.of(), GroupRecovery.writeInitialState(s, s.pendingFirstEntry().get()));
        }
        boolean idle = s.commitIndex().equals(Index.ZERO);
        return new ReplicaDecision(
                List.of(), idle ? List.of() : snapshots.applying(s, Index.ZERO, s.commitIndex()));
    }

    private static VolatileState markRestoring(ReplicaState s, VolatileState volatileState) {
        return s.takesSnapshots() ? volatileState.restoring() : volatileState;
    }

    /** A refused snapshot stays until the previous one proves intact: it may be the last. */
    private List<Action> restoring(ReplicaState s, VolatileState volatileState, Index commit) {
        Snapshot newest = s.snapshot().orElseThrow();
        List<Action> actions = new ArrayList<>();
        actions.add(snapshots.drop(s, volatileState, newest.index()));
        actions.add(new Action.Restore(newest));
        if (s.pendingFirstEntry().isPresent()) {
            actions.addAll(GroupRecovery.writeInitialState(s, s.pendingFirstEntry().get()));
            return actions;
        }
        if (s.takesSnapshots()) actions.add(new Action.TakeFingerprint(newest.at()));
        if (ReplicaSnapshots.isApplySuspended(s, markRestoring(s, volatileState))) return actions;
        if (commit.isAfter(newest.index())) {
            actions.addAll(snapshots.applying(s, newest.index(), commit));
        }
        return actions;
    }

    /**
     * The refused snapshot is removed before it is taken again, because existing chunks with its id
     * would be kept. It is retaken at the same entry, so that the digests can be compared.
     */
    private List<Action> retakeSnapshot(ReplicaState s, Index commit) {
        Index from = s.snapshot().orElseThrow().index();
        Snapshot refused = s.snapshots().refused().orElseThrow();
        List<Action> actions = new ArrayList<>();
        actions.add(new Action.DropSnapshot(refused.id()));
        actions.addAll(snapshots.retaking(s, from, refused.index()));
        if (commit.isAfter(refused.index())) {
            actions.addAll(snapshots.applying(s, refused.index(), commit));
        }
        return actions;
    }

    /** Compacted entries are lost on this replica, unless it has a previous snapshot. */
    ReplicaDecision onLost(ReplicaState s, VolatileState volatileState, SnapshotLost m) {
        boolean own = s.snapshot().map(Snapshot::id).equals(Optional.of(m.snapshot()));
        // If a rebuild has started, the lost snapshot came from it, so the rebuild has to restart.
        boolean known = s.recovery().quarantine().isPresent() && !s.recovery().started();
        if (!own || known) return ReplicaDecision.NOTHING;
        if (s.snapshots().before().isEmpty()) {
            return ReplicaRules.quarantine(volatileState, lost(s, m));
        }
        return fallBack(s, volatileState, m);
    }

    /** Drops all references to the damaged snapshot, and restores the previous one. */
    private ReplicaDecision fallBack(ReplicaState s, VolatileState volatileState, SnapshotLost m) {
        List<Event> events = List.of(new Event.SnapshotRefused(m.snapshot(), m.reason()));
        ReplicaState after = ReplicaRules.fold(s, events);
        VolatileState unpinned =
                volatileState.unpinning(loan -> loan.snapshot().equals(m.snapshot()));
        VolatileState now = markRestoring(after, unpinned.withNewSnapshot());
        SnapshotId before = after.snapshot().orElseThrow().id();
        List<Action> actions = new ArrayList<>();
        actions.add(new Action.Keep(now));
        actions.add(
                new Action.Report(
                        "the snapshot "
                                + m.snapshot()
                                + " is refused: "
                                + m.reason()
                                + "; the one before, "
                                + before
                                + ", is tried"));
        // Entries committed since startup were waiting for the restore that failed.
        actions.addAll(restoring(after, now, commit(s, volatileState)));
        return new ReplicaDecision(events, actions);
    }

    private static Index commit(ReplicaState s, VolatileState volatileState) {
        return s.commitIndex().max(volatileState.commitIndex());
    }

    /** Whether this is the only voter, so that no other replica can lead and rebuild it. */
    private static boolean isSoleVoter(ReplicaState s) {
        Set<ReplicaId> alone = Collections.singleton(s.replica());
        return s.founding()
                .filter(f -> Quorum.of(s.log().memberHistory().members(f)).all().equals(alone))
                .isPresent();
    }

    private static String lost(ReplicaState s, SnapshotLost m) {
        KeptSnapshots kept = s.snapshots();
        return "the snapshot "
                + m.snapshot()
                + " is lost: "
                + m.reason()
                + kept.refused().map(r -> "; the one after, " + r.id() + ", was too").orElse("")
                + (isSoleVoter(s)
                        ? "; no other replica can rebuild this one: create a new group from a"
                                + " backup with ringfence restore"
                        : "");
    }

    /** Queues a fingerprint for the leader, or quarantines if it contradicts a refused snapshot. */
    ReplicaDecision onFingerprint(ReplicaState s, VolatileState volatileState, FingerprintTaken m) {
        // Reports from before the quarantine no longer count.
        if (!s.takesSnapshots()) return ReplicaDecision.NOTHING;
        Optional<String> difference = snapshots.difference(s, m.fingerprint());
        if (difference.isPresent()) return ReplicaRules.quarantine(volatileState, difference.get());
        List<Action> actions = new ArrayList<>();
        actions.add(new Action.Keep(volatileState.withFingerprint(m.fingerprint())));
        if (ReplicaSnapshots.isApplySuspended(s, volatileState)) {
            actions.addAll(retakeSnapshot(s, commit(s, volatileState)));
        }
        return new ReplicaDecision(List.of(), actions);
    }
}
