package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The replication progress of one replica, as the leader knows it. Each replica has its own, so a
 * slow one does not delay the others.
 *
 * @param standing the replica's status in its last response; empty before the first
 * @param stream the stream that is open, or being opened
 * @param open whether the replica accepted that stream
 * @param match the highest index known to be durable on the replica and to match the leader's log
 * @param next the first index not yet sent
 * @param inFlight the last index of each unacknowledged append, oldest first
 * @param sentAtMillis when anything was last sent
 * @param askedAtMillis when the retransmission timer started; meaningless with nothing in flight
 * @param heardAtMillis when the replica last responded
 * @param confirmed the newest round that the replica confirmed
 * @param catchUp present while the replica needs a snapshot
 * @param told the commit index that was last sent
 * @param program the mode and the versions that the replica reported in the handshake
 * @param halted the human-readable reason why its state machine has halted, if it has
 * @param comparison whether a recovering replica has computed the same state as the voters
 * @param markers present while the replica waits for a snapshot that all voters take
 * @param room how far the replica's log may grow, from its last acknowledgement
 * @param transferWait the current or last time for which the leader waited for the replica
 * @param heap of the replica's node, from its last acknowledgement
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record Progress(
        ReplicaId replica,
        Optional<Standing> standing,
        StreamId stream,
        boolean open,
        Index match,
        Index next,
        List<Index> inFlight,
        long sentAtMillis,
        long askedAtMillis,
        long heardAtMillis,
        Round confirmed,
        Optional<SnapshotCatchUp> catchUp,
        Index told,
        Program program,
        Optional<String> halted,
        Comparison comparison,
        Optional<MarkerSchedule> markers,
        LogRoom room,
        TransferWait transferWait,
        GroupHeap.Reported heap) {

    /** Unlimited too, but unlike any room that a replica reports. */
    private static final LogRoom UNREPORTED = new LogRoom(1, LogLimit.NONE);

    /** The comparison of a recovering replica's state with the voters', on the current stream. */
    public enum Comparison {
        /** The replica is not recovering, or takes no snapshots. */
        NONE,
        PENDING,
        EQUAL
    }

    static Progress opening(ReplicaId replica, StreamId stream, long now) {
        return new Progress(
                replica,
                Optional.empty(),
                stream,
                false,
                Index.ZERO,
                Index.of(1),
                List.of(),
                now,
                now,
                now,
                Round.ZERO,
                Optional.empty(),
                Index.ZERO,
                Program.VOTER,
                Optional.empty(),
                Comparison.NONE,
                Optional.empty(),
                UNREPORTED,
                TransferWait.NONE,
                GroupHeap.Reported.ROOM);
    }

    /**
     * A new stream starts at match 0 and knows nothing of the old one. The room stays, because the
     * local replica's is also the leader's.
     */
    Progress reopening(StreamId fresh, long now) {
        return ProgressBuilder.builder(this).stream(fresh)
                .open(false)
                .match(Index.ZERO)
                .next(Index.of(1))
                .inFlight(List.of())
                .sentAtMillis(now)
                .askedAtMillis(now)
                .confirmed(Round.ZERO)
                .catchUp(Optional.empty())
                .told(Index.ZERO)
                .comparison(Comparison.NONE)
                .markers(Optional.empty())
                .build();
    }

    Progress opened(Standing from, Index held, Index next, long now) {
        return ProgressBuilder.builder(this)
                .standing(Optional.of(from))
                .open(true)
                .match(held)
                .next(next)
                .inFlight(List.of())
                .askedAtMillis(now)
                .heardAtMillis(now)
                .build();
    }

    /** Clears {@code halted}, because the replica's process may have restarted. */
    Progress running(Program program) {
        return ProgressBuilder.builder(this).program(program).halted(Optional.empty()).build();
    }

    Progress halted(Optional<String> reason) {
        if (halted.equals(reason)) return this;
        return ProgressBuilder.builder(this).halted(reason).build();
    }

    Progress measured(HeapReading reading, long now) {
        if (reading.hasRoom() && heap.reading().hasRoom()) return this;
        return ProgressBuilder.builder(this).heap(new GroupHeap.Reported(reading, now)).build();
    }

    Progress acknowledged(Standing from, Index upTo, Round round, long now) {
        List<Index> left = new ArrayList<>();
        for (Index end : inFlight) if (end.isAfter(upTo)) left.add(end);
        return ProgressBuilder.builder(this)
                .standing(Optional.of(from))
                .match(match.max(upTo))
                .next(next.max(upTo.next()))
                .inFlight(List.copyOf(left))
                .askedAtMillis(now)
                .heardAtMillis(now)
                .confirmed(confirmed.max(round))
                .build();
    }

    /** Starts over from {@code from}, never below what is known to match. */
    Progress rewound(Standing by, Index from, Round round, long now) {
        return ProgressBuilder.builder(this)
                .standing(Optional.of(by))
                .next(from.max(match.next()))
                .inFlight(List.of())
                .askedAtMillis(now)
                .heardAtMillis(now)
                .confirmed(confirmed.max(round))
                .build();
    }

    /** Records an append that ends at {@code end} and carries the commit index. */
    Progress sent(Index end, Index commit, long now) {
        List<Index> more = new ArrayList<>(inFlight);
        more.add(end);
        return ProgressBuilder.builder(this)
                .next(end.next())
                .inFlight(List.copyOf(more))
                .sentAtMillis(now)
                .askedAtMillis(inFlight.isEmpty() ? now : askedAtMillis)
                .told(commit)
                .build();
    }

    /** The handshake was sent once more. */
    Progress handshakeSent(long now) {
        return ProgressBuilder.builder(this).sentAtMillis(now).askedAtMillis(now).build();
    }

    Progress heartbeatSent(Index commit, long now) {
        return ProgressBuilder.builder(this).sentAtMillis(now).told(commit).build();
    }

    /** Records that the commit index was sent alone, which is not acknowledged. */
    Progress told(Index commit) {
        return ProgressBuilder.builder(this).told(commit).build();
    }

    /** Whether the replica lacks that commit index, with no append in flight to carry it. */
    boolean lacks(Index commit) {
        return open && inFlight.isEmpty() && catchUp.isEmpty() && told.isBefore(commit);
    }

    /** Whether the replica has all entries up to {@code last}, and knows them as committed. */
    boolean isCaughtUpTo(Index last) {
        return open && inFlight.isEmpty() && match.equals(last) && told.equals(last);
    }

    /** Counts everything in flight as lost. It is sent again after the last match. */
    Progress lost(long now) {
        return ProgressBuilder.builder(this)
                .next(match.next())
                .inFlight(List.of())
                .askedAtMillis(now)
                .build();
    }

    /** The replica turned out to be recovering before a stream was open. */
    Progress asRecovering(Standing by) {
        if (!by.isRecovering()) return this;
        return ProgressBuilder.builder(this).standing(Optional.of(by)).build();
    }

    /** Records a response that does not acknowledge an append. */
    Progress responded(Standing by, long now) {
        return ProgressBuilder.builder(this)
                .standing(Optional.of(by))
                .askedAtMillis(now)
                .heardAtMillis(now)
                .build();
    }

    /** The leader's log no longer has the entries below {@code first}. */
    Progress notBelow(Index first) {
        return next.isBefore(first) ? with(next.max(first), catchUp) : this;
    }

    Progress behind(SnapshotCatchUp now) {
        return with(next, Optional.of(now));
    }

    /**
     * Resumes log replication after a snapshot, and forgets the appends sent before it. The
     * installed snapshot does not show what the replica computes, so a comparison starts over.
     */
    Progress caughtUp() {
        return ProgressBuilder.builder(this)
                .next(match.next())
                .inFlight(List.of())
                .catchUp(Optional.empty())
                .comparison(comparison == Comparison.NONE ? comparison : Comparison.PENDING)
                .markers(Optional.empty())
                .build();
    }

    boolean hasReportedRoom() {
        return !room.equals(UNREPORTED);
    }

    Progress with(LogRoom now) {
        return now.equals(room) ? this : ProgressBuilder.builder(this).room(now).build();
    }

    Progress with(TransferWait now) {
        return ProgressBuilder.builder(this).transferWait(now).build();
    }

    Progress with(Comparison now) {
        return ProgressBuilder.builder(this).comparison(now).build();
    }

    Progress withMarkers(Optional<MarkerSchedule> now) {
        return ProgressBuilder.builder(this).markers(now).build();
    }

    private Progress with(Index next, Optional<SnapshotCatchUp> catchUp) {
        return ProgressBuilder.builder(this).next(next).catchUp(catchUp).build();
    }
}
