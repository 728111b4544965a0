package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.internal.values.Invariants.check;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Optional;

/** The invariants of a replica's state and of its transitions. */
public final class ReplicaInvariants {
    private ReplicaInvariants() {}

    public static void checkState(ReplicaState s) {
        check(
                !s.commitIndex().isAfter(s.log().lastId().index()),
                "the commit index never passes the end of the log",
                s.commitIndex(),
                s.log().lastId());
        check(
                !s.term().isBefore(s.log().lastId().epoch()),
                "the term is never below the epoch of the last entry",
                s.term(),
                s.log().lastId());
        checkSnapshot(s);
    }

    /** Compacted entries are committed, and covered by a snapshot. */
    private static void checkSnapshot(ReplicaState s) {
        EntryId base = s.log().base();
        if (s.snapshot().isEmpty()) {
            check(base.equals(EntryId.ZERO), "a log is cut only behind a snapshot", base);
            return;
        }
        Snapshot snapshot = s.snapshot().get();
        check(s.log().holds(snapshot.at()), "a log goes on from its snapshot", snapshot.at(), base);
        check(
                !snapshot.index().isAfter(s.commitIndex()),
                "a snapshot is of what is committed",
                snapshot.at(),
                s.commitIndex());
        Optional<Snapshot> before = s.snapshots().before();
        check(
                before.isEmpty() || s.log().holds(before.get().at()),
                "a log goes on from the snapshot before the newest, too",
                before.map(Snapshot::at),
                base);
        // A refused snapshot is taken again by replaying from the previous one, and then compared.
        Optional<Snapshot> refused = s.snapshots().refused();
        check(
                refused.isEmpty() || !refused.get().index().isAfter(s.commitIndex()),
                "a snapshot that was refused was of what is committed",
                refused.map(Snapshot::at),
                s.commitIndex());
    }

    /** Checks the transition that one event causes. */
    public static void checkStep(ReplicaState before, Event event, ReplicaState after) {
        // Use the event's term: the state's is raised to the log's epoch, which would hide a drop.
        Term eventTerm = Event.termOf(event).orElse(after.term());
        check(!eventTerm.isBefore(before.term()), "the term never falls", before.term(), eventTerm);
        boolean sameTerm = after.term().equals(before.term());
        check(
                !sameTerm || before.vote().isEmpty() || keepsVote(before, after),
                "a term's vote is never spent twice",
                before.term(),
                before.vote(),
                after.vote());
        if (event instanceof Event.EntriesAppended e) {
            checkAppend(before, e, after);
        }
        if (event instanceof Event.SnapshotInstalled e) {
            check(
                    e.snapshot().index().isAfter(before.commitIndex()),
                    "a snapshot at or below the commit index replaces nothing",
                    e.snapshot().at(),
                    before.commitIndex());
        }
        if (event instanceof Event.SetApart e) {
            boolean fresh = e.term().isAfter(before.term());
            check(fresh, "a recovery source starts in a new term", before.term(), e.term());
        }
        boolean grows =
                event instanceof Event.EntriesAppended || event instanceof Event.SnapshotInstalled;
        boolean begins =
                event instanceof Event.SnapshotInstalled e
                        && before.pendingFirstEntry().equals(Optional.of(e.snapshot().at()));
        check(
                !grows || begins || after.founding().isPresent(),
                "a log grows only in a group that was founded",
                after.replica(),
                after.log().lastId());
        checkState(after);
    }

    /** A vote never goes to another leader, but a rebuild may mark it as spent. */
    private static boolean keepsVote(ReplicaState before, ReplicaState after) {
        boolean spent = after.vote().equals(Optional.of(LeaderId.SPENT));
        return after.vote().equals(before.vote()) || spent;
    }

    private static void checkAppend(
            ReplicaState before, Event.EntriesAppended e, ReplicaState after) {
        check(
                !e.previous().index().isBefore(before.commitIndex()),
                "an entry at or below the commit index is never cut",
                e.previous(),
                before.commitIndex());
        check(
                !after.commitIndex().isBefore(before.commitIndex()),
                "the commit index never falls",
                before.commitIndex(),
                after.commitIndex());
    }
}
