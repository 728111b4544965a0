package io.ringfence.protocol.message;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.GroupId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Nonce;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Round;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.StreamId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.LogSlice;
import io.ringfence.protocol.log.Snapshot;
import java.util.List;
import java.util.Optional;

/** A replica's response to a leader or candidate. */
public sealed interface Response extends Message {
    Standing from();

    /** The replica's term when it answered. */
    Term term();

    /** The leader that asked. */
    LeaderId leader();

    /**
     * The answer to a probe.
     *
     * @param hears the leader that the replica heard within the election timeout
     * @param founding empty when the replica is in no group
     * @param members as the replica's log names them, committed or not; empty in a group whose
     *     members never changed
     */
    record ProbeAnswer(
            Standing from,
            Term term,
            LeaderId leader,
            Nonce nonce,
            EntryId last,
            Optional<LeaderId> hears,
            Optional<Founding> founding,
            Optional<Members> members)
            implements Response {
        public ProbeAnswer(
                Standing from,
                Term term,
                LeaderId leader,
                Nonce nonce,
                EntryId last,
                Optional<LeaderId> hears,
                Optional<Founding> founding) {
            this(from, term, leader, nonce, last, hears, founding, Optional.empty());
        }
    }

    /**
     * The vote of {@code term} is this leader's, durably.
     *
     * @param members as in {@link ProbeAnswer}
     */
    record Granted(
            Standing from,
            Term term,
            LeaderId leader,
            EntryId last,
            Optional<Snapshot> snapshot,
            Index commitIndex,
            Optional<Founding> founding,
            Optional<Members> members)
            implements Response {
        public Granted(
                Standing from,
                Term term,
                LeaderId leader,
                EntryId last,
                Optional<Snapshot> snapshot,
                Index commitIndex,
                Optional<Founding> founding) {
            this(from, term, leader, last, snapshot, commitIndex, founding, Optional.empty());
        }

        /** The same grant of a replica that accepted that founding since. */
        public Granted of(Founding accepted) {
            Standing voter = new Standing(from.replica(), from.incarnation(), Standing.Kind.VOTER);
            return new Granted(
                    voter, term, leader, last, snapshot, commitIndex, Optional.of(accepted));
        }
    }

    /** The vote of this very term is another's: neither stale nor a violation. */
    record VoteTaken(Standing from, Term term, LeaderId leader, LeaderId takenBy)
            implements Response {}

    /** The term was older than ours; nothing changed. */
    record Fenced(Standing from, Term term, LeaderId leader, Boundary boundary, Term stale)
            implements Response {}

    /** Not done, for a reason that is no matter of terms; a sentence for people. */
    record Refused(Standing from, Term term, LeaderId leader, Boundary boundary, String reason)
            implements Response {}

    /** The founding is durable here. The version and the format are those of {@link Program}. */
    record FoundAccepted(
            Standing from, Term term, LeaderId leader, GroupId group, int version, int format)
            implements Response {
        public FoundAccepted(Standing from, Term term, LeaderId leader, GroupId id, int version) {
            this(from, term, leader, id, version, 0);
        }
    }

    /** Entries after {@code after}, of the log asked for. */
    record LogFetched(Standing from, Term term, LeaderId leader, EntryId after, List<Entry> entries)
            implements Response {
        public LogFetched {
            entries = LogSlice.copyOf(entries);
        }
    }

    /**
     * The log asked for does not hold {@code after}; ask after an index below {@code hint}, or
     * after {@code base}, where the log begins.
     */
    record FetchMismatch(
            Standing from, Term term, LeaderId leader, EntryId after, Index hint, LogPosition base)
            implements Response {
        public FetchMismatch(Standing from, Term term, LeaderId leader, EntryId after, Index hint) {
            this(from, term, leader, after, hint, LogPosition.ZERO);
        }
    }

    /** The stream is open, in a process that was started as that program. */
    record StreamOpened(
            Standing from,
            Term term,
            LeaderId leader,
            StreamId stream,
            EntryId last,
            Index commitIndex,
            Program program)
            implements Response {
        public StreamOpened(
                Standing from,
                Term term,
                LeaderId leader,
                StreamId stream,
                EntryId last,
                Index commitIndex) {
            this(from, term, leader, stream, last, commitIndex, Program.VOTER);
        }
    }

    /** The stream is not open here, for example after a restart. Open another one. */
    record StreamUnknown(Standing from, Term term, LeaderId leader, StreamId stream)
            implements Response {}

    /** All up to {@code match} is durable here, as the leader has it. */
    record Appended(
            Standing from,
            Term term,
            LeaderId leader,
            StreamId stream,
            Index match,
            Round round,
            Report report)
            implements Response {
        public Appended(
                Standing from,
                Term term,
                LeaderId leader,
                StreamId stream,
                Index match,
                Round round) {
            this(from, term, leader, stream, match, round, Report.NONE);
        }
    }

    /** The log here does not hold what the entries follow; send from {@code hint} on. */
    record Mismatch(
            Standing from, Term term, LeaderId leader, StreamId stream, Index hint, Round round)
            implements Response {}

    /** The next vote here is held for that leader, for as long as that round asked for. */
    record VoteHeld(Standing from, Term term, LeaderId leader, StreamId stream, Round round)
            implements Response {}

    /**
     * How much of the offered snapshot is stored.
     *
     * @param source the replica that is being asked
     * @param stored chunks, from the first on without a gap
     * @param trouble why the source cannot be used, if so; a sentence for people
     */
    record SnapshotProgress(
            Standing from,
            Term term,
            LeaderId leader,
            StreamId stream,
            SnapshotId snapshot,
            ReplicaId source,
            int stored,
            Optional<String> trouble)
            implements Response {}
}
