package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.StreamId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The volatile state of a replica: the leader's stream, the commit index, and the time of the
 * leader's last message. After a restart the replica learns these from the leader again.
 *
 * @param leader of the open or most recent stream; the replica may have voted for another
 * @param term of that leader
 * @param heardAtMillis when that leader's last message arrived, on the actor's monotonic clock
 * @param transfer the snapshot that is being received
 * @param unreported what has yet to be reported to the leader
 * @param skipping which snapshots the replica skips at present
 * @param logLimit how large its log may become at present
 * @param confirmed the copied snapshot that a quorum has confirmed since it was recorded
 * @param verdicts how often a leader has quarantined the replica since it started
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record VolatileState(
        Optional<LeaderId> leader,
        Term term,
        StreamId stream,
        Index commitIndex,
        long heardAtMillis,
        long nowMillis,
        Optional<IncomingSnapshot> transfer,
        PendingReport unreported,
        Optional<SnapshotPins> snapshotPins,
        VoteHold voteHold,
        SnapshotSkipping skipping,
        LogLimit logLimit,
        Optional<SnapshotId> confirmed,
        int verdicts) {
    /** After a restart. */
    public static final VolatileState NONE =
            new VolatileState(
                    Optional.empty(),
                    Term.ZERO,
                    StreamId.NONE,
                    Index.ZERO,
                    0,
                    0,
                    Optional.empty(),
                    PendingReport.NONE,
                    Optional.empty(),
                    VoteHold.FORGOTTEN,
                    SnapshotSkipping.NONE,
                    LogLimit.NONE,
                    Optional.empty(),
                    0);

    private static final int FINGERPRINTS_MAX = 8;

    /** The progress of verifying the newest snapshot on disk, since the stream was opened. */
    enum DiskCheck {
        DUE,
        UNDER_WAY,
        PASSED
    }

    /**
     * Reports that the leader has not received yet.
     *
     * @param halted why the state machine stopped applying entries
     */
    record PendingReport(
            List<Fingerprint> fingerprints,
            boolean snapshot,
            boolean restoring,
            Optional<String> halted,
            DiskCheck check) {
        static final PendingReport NONE =
                new PendingReport(List.of(), true, false, Optional.empty(), DiskCheck.DUE);

        /** The restoring flag stays, so every response carries it until the restore is done. */
        PendingReport reported() {
            return now(List.of(), false, restoring);
        }

        PendingReport now(List<Fingerprint> fingerprints, boolean snapshot, boolean restoring) {
            return new PendingReport(fingerprints, snapshot, restoring, halted, check);
        }

        PendingReport with(DiskCheck now) {
            return new PendingReport(fingerprints, snapshot, restoring, halted, now);
        }
    }

    public VolatileState at(long now) {
        return VolatileStateBuilder.builder(this).nowMillis(now).build();
    }

    public VolatileState skipping(SnapshotSkipping now) {
        return now.equals(skipping)
                ? this
                : VolatileStateBuilder.builder(this).skipping(now).build();
    }

    public VolatileState limited(LogLimit now) {
        return now.equals(logLimit)
                ? this
                : VolatileStateBuilder.builder(this).logLimit(now).build();
    }

    /** A new stream cancels any transfer. Its stored chunks will be found again. */
    VolatileState opened(LeaderId by, Term in, StreamId as, Index commit) {
        return with(
                        unreported
                                .now(unreported.fingerprints(), true, unreported.restoring())
                                .with(DiskCheck.DUE))
                .leader(Optional.of(by))
                .term(in)
                .stream(as)
                .commitIndex(commit)
                .heardAtMillis(nowMillis)
                .transfer(Optional.empty())
                .build();
    }

    public VolatileState leaderContact(Index commit) {
        return VolatileStateBuilder.builder(this)
                .commitIndex(commitIndex.max(commit))
                .heardAtMillis(nowMillis)
                .build();
    }

    /** Backdates the leader's last message by at least that long. The stream stays open. */
    VolatileState backdated(long millis) {
        long heard = Math.min(heardAtMillis, nowMillis - millis);
        return VolatileStateBuilder.builder(this).heardAtMillis(heard).build();
    }

    /** A quarantine closes the stream, and invalidates the commit index. */
    VolatileState withoutLeader() {
        return with(unreported.now(List.of(), true, false).with(DiskCheck.DUE))
                .leader(Optional.empty())
                .stream(StreamId.NONE)
                .commitIndex(Index.ZERO)
                .transfer(Optional.empty())
                .snapshotPins(Optional.empty())
                .build();
    }

    VolatileState withVerdict() {
        return VolatileStateBuilder.builder(this).verdicts(verdicts + 1).build();
    }

    VolatileState confirming(SnapshotId snapshot) {
        return VolatileStateBuilder.builder(this).confirmed(Optional.of(snapshot)).build();
    }

    /** The snapshot, which no longer counts as a copy if a quorum has confirmed it. */
    Snapshot asConfirmed(Snapshot recorded) {
        return confirmed.equals(Optional.of(recorded.id()))
                ? recorded.withCopyOf(Optional.empty())
                : recorded;
    }

    VolatileState withVoteHold(VoteHold now) {
        return VolatileStateBuilder.builder(this).voteHold(now).build();
    }

    /** The progress of the snapshot that is being received, if any. */
    public Optional<Resync> resync() {
        return transfer.map(IncomingSnapshot::progress);
    }

    VolatileState with(IncomingSnapshot now) {
        return VolatileStateBuilder.builder(this).transfer(Optional.of(now)).build();
    }

    VolatileState withoutTransfer() {
        return VolatileStateBuilder.builder(this).transfer(Optional.empty()).build();
    }

    /** Queues a fingerprint for the leader, and drops the oldest if the queue is full. */
    VolatileState withFingerprint(Fingerprint fingerprint) {
        List<Fingerprint> more = new ArrayList<>(unreported.fingerprints());
        if (more.size() == FINGERPRINTS_MAX) more.remove(0);
        more.add(fingerprint);
        // A fingerprint also ends a halt: a snapshot took the state machine past that entry.
        PendingReport now =
                new PendingReport(
                        List.copyOf(more),
                        unreported.snapshot(),
                        false,
                        Optional.empty(),
                        unreported.check());
        return with(now).build();
    }

    /** Marks that the newest snapshot changed, and has to be reported. */
    VolatileState withNewSnapshot() {
        return with(unreported.now(unreported.fingerprints(), true, false)).build();
    }

    VolatileState reported() {
        return with(unreported.reported()).build();
    }

    /** Marks the state as being restored. The next fingerprint clears the mark. */
    VolatileState restoring() {
        return with(unreported.now(unreported.fingerprints(), true, true)).build();
    }

    VolatileState with(DiskCheck now) {
        return unreported.check() == now ? this : with(unreported.with(now)).build();
    }

    /** Whether the newest snapshot was read from the disk since the stream was opened. */
    public boolean isDiskChecked() {
        return unreported.check() == DiskCheck.PASSED;
    }

    VolatileState halted(String reason) {
        PendingReport now =
                new PendingReport(
                        unreported.fingerprints(),
                        unreported.snapshot(),
                        unreported.restoring(),
                        Optional.of(reason),
                        unreported.check());
        return with(now).build();
    }

    /** Why the state machine has halted; empty while it runs. */
    public Optional<String> halted() {
        return unreported.halted();
    }

    VolatileState pinning(ReplicaId reader, SnapshotId snapshot) {
        SnapshotPins.Pin pin = new SnapshotPins.Pin(snapshot, nowMillis);
        return VolatileStateBuilder.builder(this)
                .snapshotPins(Optional.of(SnapshotPins.with(snapshotPins, reader, pin)))
                .build();
    }

    /** Releases the pins that match. */
    VolatileState unpinning(Predicate<SnapshotPins.Pin> over) {
        return VolatileStateBuilder.builder(this)
                .snapshotPins(snapshotPins.flatMap(l -> l.without(over)))
                .build();
    }

    private VolatileStateBuilder with(PendingReport now) {
        return VolatileStateBuilder.builder(this).unreported(now);
    }

    /** Whether that is the open stream of the current leader, as far as this replica knows. */
    boolean follows(LeaderId by, Term in, StreamId as) {
        return isOf(by, in) && stream.equals(as);
    }

    boolean isOf(LeaderId by, Term in) {
        return leader.isPresent() && leader.get().equals(by) && term.equals(in);
    }

    /** The snapshot that the replica is receiving. */
    public Optional<Snapshot> incoming() {
        return transfer.map(IncomingSnapshot::snapshot);
    }
}
