package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Checkpoint;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.List;
import java.util.Optional;

/** The part of a {@link Ledger} that watches snapshots. */
final class SnapshotLedger {
    private final Ledger ledger;
    private final SnapshotSettings settings;
    private final HistoryModel model;
    private final List<EntryId> committed;
    private long taken;
    private long installed;
    private long quarantined;
    private long refused;

    /**
     * @param committed grows as the ledger sees entries committed
     */
    SnapshotLedger(
            Ledger ledger, SnapshotSettings settings, HistoryModel model, List<EntryId> committed) {
        this.ledger = ledger;
        this.settings = settings;
        this.model = model;
        this.committed = committed;
    }

    /** Checks that a restored state equals the state that the committed entries give. */
    void onRestored(SimNode node, Snapshot snapshot) {
        node.altered = node.damaged && model.digest(snapshot.index()) != node.digest;
        Ledger.check(
                node.altered || model.digest(snapshot.index()) == node.digest,
                "a snapshot is the state at exactly its entry",
                () -> node.id + " restored another state at " + snapshot.at());
        ledger.checkChain(node, snapshot.index());
        ledger.machines().accept(new SimulatedGroup.Restore(node.id, snapshot.at()));
    }

    /** Checks that a snapshot that the journal refers to is intact, committed and stamped. */
    void onEvent(SimNode node, KeptSnapshots kept, Event event) {
        node.checkpoints.onWritten(event).ifPresent(checkpoint -> checkRecovery(node, checkpoint));
        if (event instanceof Event.Quarantined) {
            quarantined++;
            node.damaged |= ledger.isSucceeded(node.state);
            Ledger.check(node.damaged, "only the damaged is quarantined", node.id.name());
            checkAllTried(node, kept);
        }
        if (event instanceof Event.SnapshotRefused) {
            refused++;
            node.corrupt = kept.before().flatMap(node.store::flaw).isPresent();
        }
        if (event instanceof Event.SnapshotTaken) taken++;
        if (event instanceof Event.SnapshotInstalled) installed++;
        if (event instanceof Event.SnapshotTaken e) onNamed(node, kept, e.snapshot());
        if (event instanceof Event.SnapshotInstalled e) onNamed(node, kept, e.snapshot());
        if (event instanceof Event.RebuildStarted || event instanceof Event.Joined) {
            node.corrupt = false;
            node.returned = false;
        }
    }

    private void onNamed(SimNode node, KeptSnapshots kept, Snapshot named) {
        node.corrupt = false;
        node.store.onRecorded(named.id());
        model.marks(named.index()).forEach((marker, upTo) -> checkPurged(node, marker, upTo));
        Fingerprint made = named.fingerprint();
        Ledger.check(
                kept.refused().filter(r -> r.fingerprint().contradicts(made)).isEmpty(),
                "a snapshot made again is the one that was refused",
                () -> node.id + " names " + named.id(),
                kept.refused().map(Snapshot::id));
        Ledger.check(
                node.store.flaw(named).isEmpty(),
                "the named snapshot is whole",
                () -> node.id + " names " + named.id(),
                node.store.flaw(named));
        int position = (int) named.index().value() - 1;
        Ledger.check(
                position < committed.size() && committed.get(position).equals(named.at()),
                "a snapshot is of what is committed",
                () -> node.id + " names " + named.at());
        Ledger.check(
                model.position(named.index()).equals(named.position()),
                "a snapshot is stamped",
                () -> node.id + " names " + named.at(),
                named.position(),
                model.position(named.index()));
    }

    private static void checkPurged(SimNode node, Index marker, Index upTo) {
        if (upTo.equals(Index.ZERO)) return;
        ReplicaState s = node.state;
        Ledger.check(
                !s.log().base().index().isBefore(upTo)
                        && s.snapshots().ids().stream()
                                .noneMatch(id -> id.index().isBefore(marker)),
                "a snapshot after a purge leaves no purged entry, and no earlier snapshot",
                () ->
                        node.id
                                + " keeps "
                                + s.log()
                                + " and "
                                + s.snapshots().ids()
                                + " after "
                                + marker);
    }

    private static void checkRecovery(SimNode node, Checkpoint checkpoint) {
        ReplicaState state = checkpoint.state();
        for (Event event : node.journal.subList((int) checkpoint.number(), node.journal.size())) {
            state = state.replay(event);
        }
        Ledger.check(
                state.equals(node.state),
                "a checkpoint and the events after it give the replica's state",
                () -> node.id + " after event " + checkpoint.number());
    }

    /**
     * A replica may be quarantined for an unreadable state only if all its snapshots are corrupt.
     */
    private static void checkAllTried(SimNode node, KeptSnapshots kept) {
        if (!node.lost) return;
        for (Optional<Snapshot> each : List.of(kept.newest(), kept.before())) {
            Ledger.check(
                    each.isEmpty() || node.store.flaw(each.get()).isPresent(),
                    "a sound snapshot is used",
                    () -> node.id + " is quarantined and holds " + each);
        }
    }

    /** Called when a replica starts a snapshot of the state that it has just reached. */
    void onPosition(SimNode node, LogPosition at) {
        Ledger.check(
                at.format() >= Feature.OLDEST_FORMAT,
                SimOldLog.CONVERTED,
                () -> node.id + " takes a snapshot at " + at.id());
        boolean nearLimit = node.state.log().sizeBytes() > node.logLimit.highBytes();
        Ledger.check(
                nearLimit || model.isPosition(settings, Index.of(node.applied)),
                "snapshots are taken at the same entries by all",
                () -> node.id + " takes one at " + at.id());
        ledger.machines().accept(new SimulatedGroup.Take(node.id, at.id()));
        node.checkpoints.onStarted(at.id(), node.journal.size(), node.state);
    }

    /** Called when a replica cannot restore a snapshot that its journal refers to. */
    void onUnrestored(SimNode node, Snapshot snapshot, String flaw) {
        Ledger.check(
                node.store.isFlipped(snapshot.id()),
                "the named snapshot is whole",
                () -> node.id + " cannot restore " + snapshot.id(),
                flaw);
    }

    /** The numbers of snapshots taken and installed, of quarantines, and of rejected snapshots. */
    long[] counts() {
        return new long[] {taken, installed, quarantined, refused};
    }
}
