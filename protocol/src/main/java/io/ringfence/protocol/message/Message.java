package io.ringfence.protocol.message;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Failure;
import io.ringfence.protocol.Fingerprint;
import io.ringfence.protocol.Follower;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.GroupId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Nonce;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.Round;
import io.ringfence.protocol.SessionLimits;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.StreamId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.LogSlice;
import io.ringfence.protocol.log.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * A message to the rules. There are four families: from a leader to a replica, a replica's answers,
 * snapshot chunks between replicas ({@link SnapshotChunkMessage}), and messages from the actors on
 * the same node ({@link Local}, {@link MembershipMessage}, {@link MachineMessage}). Time, random
 * numbers and requests arrive only as the last kind.
 */
public sealed interface Message
        permits Message.FromLeader,
                Message.Probe,
                Message.Answer,
                SnapshotChunkMessage,
                MembershipMessage,
                MachineMessage,
                Message.Local {
    /** A message of a leader or candidate to a replica. Old ones are refused. */
    sealed interface FromLeader extends Message {
        Term term();

        LeaderId leader();

        Boundary boundary();
    }

    /**
     * Asks a replica for what it knows; writes nothing and changes no term.
     *
     * @param changes whether the asker knows that members can change; false for older versions
     */
    record Probe(Nonce nonce, LeaderId asker, Roster roster, boolean changes) implements Message {
        public Probe(Nonce nonce, LeaderId asker, Roster roster) {
            this(nonce, asker, roster, true);
        }
    }

    /**
     * Asks for the vote of a term.
     *
     * @param changes as in {@link Probe}
     */
    record RequestVote(Term term, LeaderId leader, Roster roster, boolean changes)
            implements FromLeader {
        public RequestVote(Term term, LeaderId leader, Roster roster) {
            this(term, leader, roster, true);
        }

        @Override
        public Boundary boundary() {
            return Boundary.VOTE;
        }
    }

    /** Founds a group: all voters granted this term, and all logs were empty. */
    record Found(Term term, LeaderId leader, Founding founding) implements FromLeader {
        @Override
        public Boundary boundary() {
            return Boundary.FOUNDING;
        }
    }

    /**
     * Asks the replica that granted {@code term} with {@code incarnation} and {@code last} for the
     * entries after {@code after}.
     */
    record FetchLog(
            Term term,
            LeaderId leader,
            Incarnation incarnation,
            EntryId last,
            EntryId after,
            int entriesMax,
            int bytesMax)
            implements FromLeader {
        @Override
        public Boundary boundary() {
            return Boundary.FETCH;
        }
    }

    /**
     * Opens a stream; appends of any other stream are refused from then on.
     *
     * @param rebuilds the life of a recovering replica that may drop its log, for a quorum of
     *     others is known to hold all that is committed; empty for anyone else
     * @param joins nobody votes under the id of this replica, as is committed up to that entry.
     *     Only a leader that serves says so. Then the replica need not be rebuilt to count
     */
    record OpenStream(
            Term term,
            LeaderId leader,
            StreamId stream,
            Founding founding,
            Optional<Incarnation> rebuilds,
            Optional<EntryId> joins)
            implements FromLeader {
        public OpenStream(Term term, LeaderId leader, StreamId stream, Founding founding) {
            this(term, leader, stream, founding, Optional.empty(), Optional.empty());
        }

        @Override
        public Boundary boundary() {
            return Boundary.HANDSHAKE;
        }
    }

    /**
     * Entries that follow {@code previous}. Without entries, a heartbeat that may raise the commit
     * index.
     *
     * @param quiet whether the replica need not answer if it accepts this. Older versions answer
     *     all the same
     */
    record Append(
            Term term,
            LeaderId leader,
            StreamId stream,
            EntryId previous,
            List<Entry> entries,
            Index commitIndex,
            Round round,
            boolean quiet)
            implements FromLeader {
        public Append {
            entries = List.copyOf(entries);
        }

        public Append(
                Term term,
                LeaderId leader,
                StreamId stream,
                EntryId previous,
                List<Entry> entries,
                Index commitIndex,
                Round round) {
            this(term, leader, stream, previous, entries, commitIndex, round, false);
        }

        @Override
        public Boundary boundary() {
            return Boundary.APPLY;
        }

        /** The last index that the replica has after this append; never the end of its log. */
        public Index match() {
            return previous.index().plus(entries.size());
        }
    }

    /**
     * Offers a snapshot to a replica that needs what the leader's log no longer holds: its pieces
     * are to be had from {@code source}.
     */
    record InstallSnapshot(
            Term term, LeaderId leader, StreamId stream, Snapshot snapshot, ReplicaId source)
            implements FromLeader {
        @Override
        public Boundary boundary() {
            return Boundary.SNAPSHOT;
        }
    }

    /** The replica applied something else than a majority. It is damaged, and must not vote. */
    record Quarantine(Term term, LeaderId leader, StreamId stream, String reason)
            implements FromLeader {
        @Override
        public Boundary boundary() {
            return Boundary.DIGEST;
        }
    }

    /**
     * Asks for the next vote to be held for this leader, so that it may answer reads by lease.
     *
     * @param millis for how long, at most; 0 when it needs that no more
     */
    record HoldVote(Term term, LeaderId leader, StreamId stream, Round round, long millis)
            implements FromLeader {
        public HoldVote {
            if (millis < 0 || millis > Follower.Times.LEASE_MILLIS_MAX) {
                throw new IllegalArgumentException("no lease is " + millis + " ms long");
            }
        }

        @Override
        public Boundary boundary() {
            return Boundary.LEASE;
        }
    }

    /** A replica's answer. */
    sealed interface Answer extends Message {
        Standing from();

        /** The replica's term when it answered. */
        Term term();

        /** The leader that asked. */
        LeaderId leader();
    }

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
            implements Answer {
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
            implements Answer {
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
            implements Answer {}

    /** The term was older than ours; nothing changed. */
    record Fenced(Standing from, Term term, LeaderId leader, Boundary boundary, Term stale)
            implements Answer {}

    /** Not done, for a reason that is no matter of terms; a sentence for people. */
    record Refused(Standing from, Term term, LeaderId leader, Boundary boundary, String reason)
            implements Answer {}

    /** The founding is durable here. The version and the format are those of {@link Program}. */
    record FoundAccepted(
            Standing from, Term term, LeaderId leader, GroupId group, int version, int format)
            implements Answer {
        public FoundAccepted(Standing from, Term term, LeaderId leader, GroupId id, int version) {
            this(from, term, leader, id, version, 0);
        }
    }

    /** Entries after {@code after}, of the log asked for. */
    record LogFetched(Standing from, Term term, LeaderId leader, EntryId after, List<Entry> entries)
            implements Answer {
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
            implements Answer {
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
            implements Answer {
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
            implements Answer {}

    /** All up to {@code match} is durable here, as the leader has it. */
    record Appended(
            Standing from,
            Term term,
            LeaderId leader,
            StreamId stream,
            Index match,
            Round round,
            Report report)
            implements Answer {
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
            implements Answer {}

    /** The next vote here is held for that leader, for as long as that round asked for. */
    record VoteHeld(Standing from, Term term, LeaderId leader, StreamId stream, Round round)
            implements Answer {}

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
            implements Answer {}

    /** A message of an actor on the same node. */
    sealed interface Local extends Message {}

    /** To a replica: its journal was empty. {@code nonce} is random. */
    record Start(String nonce) implements Local {}

    /** To a stopped replica, even a quarantined one: the group is recovered from it, then. */
    record FoundAnew(String nonce, boolean quarantined, long wallMillis) implements Local {
        public FoundAnew(String nonce) {
            this(nonce, false, 0);
        }
    }

    /** To an empty replica: a group begins with the state of a backup. {@code nonce} is random. */
    record RestoreBackup(String nonce, Founding founding, Snapshot snapshot) implements Local {}

    /**
     * Time and chance, to replica and leader alike.
     *
     * @param nowMillis on this process's monotonic clock
     * @param wallMillis since the Unix epoch; may jump
     * @param chance fresh random bits
     */
    record Tick(long nowMillis, long wallMillis, long chance) implements Local {}

    /** To a leader: append this command. */
    record Propose(long request, Payload payload, Optional<InSession> session) implements Local {
        public Propose(long request, Payload payload) {
            this(request, payload, Optional.empty());
        }
    }

    /**
     * To a leader: append the opening of a session with those limits.
     *
     * @param takesRoom see {@link Content.OpenSession}. Only when every replica knows that
     */
    record OpenSession(long request, SessionLimits limits, boolean takesRoom) implements Local {
        public OpenSession(long request, SessionLimits limits) {
            this(request, limits, false);
        }
    }

    /** To a leader: append the end of a session. Only when every replica knows such entries. */
    record CloseSession(long request, EntryId session) implements Local {}

    /** To a leader: append a snapshot marker, at which every replica takes a snapshot. */
    record MarkSnapshot(long request) implements Local {}

    /** To a leader: an operator wants a new epoch. */
    record Promote() implements Local {}

    /** The replica on the leader's node could not write or read. */
    record LocalReplicaFailed(Failure failure) implements Local {}

    /** To a leader: confirm the epoch, and then allow this read. */
    record Read(long request) implements Local {}

    /**
     * To a leader: allow this read by the lease, or confirm the epoch if there is none.
     *
     * @param nowMillis on this process's monotonic clock, read after the read arrived
     * @param wallMillis since the Unix epoch, at the same time
     */
    record LeaseRead(long request, long nowMillis, long wallMillis) implements Local {}

    /** To a leader: it moves to another node. The next leader should not wait for its lease. */
    record EndLease() implements Local {}

    /** To a replica: its journal was read, and its state machine is empty. */
    record Recovered() implements Local {}

    /** To a replica: the digest that it was told to take. */
    record FingerprintTaken(Fingerprint fingerprint) implements Local {}

    /** To a replica: the snapshot that it was told to take is complete and durable. */
    record SnapshotWritten(Snapshot snapshot) implements Local {}

    /** To a replica: the store has this many chunks, from the first on without a gap. */
    record ChunksFound(SnapshotId snapshot, int stored) implements Local {}

    /** To a replica: that chunk is durable in its store. */
    record ChunkStored(SnapshotId snapshot, int chunk) implements Local {}

    /** To a replica: whether the chunks match the snapshot's digests. */
    record SnapshotChecked(SnapshotId snapshot, Optional<String> flaw) implements Local {}

    /** To a replica: its own snapshot cannot be read. */
    record SnapshotLost(SnapshotId snapshot, String reason) implements Local {}
}
