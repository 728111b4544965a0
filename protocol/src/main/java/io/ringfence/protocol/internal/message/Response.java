package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.LogSlice;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;

/** A replica's response to a leader or candidate. */
public sealed interface Response extends Message {
    Standing from();

    /** The replica's term when it responded. */
    Term term();

    /** The leader or candidate that sent the request. */
    LeaderId leader();

    /**
     * The response to a pre-vote.
     *
     * @param hears the leader that the replica heard from within the election timeout
     * @param founding empty when the replica is in no group
     * @param members the latest membership in the replica's log, committed or not; empty if it
     *     never changed
     * @param consent added when the response is sent
     */
    record ProbeAnswer(
            Standing from,
            Term term,
            LeaderId leader,
            Nonce nonce,
            EntryId last,
            Optional<LeaderId> hears,
            Optional<Founding> founding,
            Optional<Members> members,
            Consent consent)
            implements Response {
        public ProbeAnswer(
                Standing from,
                Term term,
                LeaderId leader,
                Nonce nonce,
                EntryId last,
                Optional<LeaderId> hears,
                Optional<Founding> founding,
                Optional<Members> members) {
            this(from, term, leader, nonce, last, hears, founding, members, Consent.TACIT);
        }

        /** Adds the node's consent, unless the replica has entries, so that the group exists. */
        public ProbeAnswer with(Consent given) {
            if (!last.equals(EntryId.ZERO)) return this;
            return new ProbeAnswer(
                    from, term, leader, nonce, last, hears, founding, members, given);
        }
    }

    /**
     * The replica has durably granted its vote in {@code term} to this leader.
     *
     * @param members as in {@link ProbeAnswer}
     * @param clock added when the vote is sent; earlier builds send none
     */
    record Granted(
            Standing from,
            Term term,
            LeaderId leader,
            EntryId last,
            Optional<Snapshot> snapshot,
            Index commitIndex,
            Optional<Founding> founding,
            Optional<Members> members,
            Optional<ClockReading> clock)
            implements Response {
        /** Returns this vote as of a replica that has since accepted the bootstrap. */
        public Granted of(Founding accepted) {
            Standing voter = new Standing(from.replica(), from.incarnation(), Standing.Kind.VOTER);
            return new Granted(
                    voter,
                    term,
                    leader,
                    last,
                    snapshot,
                    commitIndex,
                    Optional.of(accepted),
                    Optional.empty(),
                    clock);
        }

        public Granted with(ClockReading now) {
            return new Granted(
                    from,
                    term,
                    leader,
                    last,
                    snapshot,
                    commitIndex,
                    founding,
                    members,
                    Optional.of(now));
        }
    }

    /** The replica voted for another candidate in this term. The request was not stale. */
    record VoteTaken(Standing from, Term term, LeaderId leader, LeaderId takenBy)
            implements Response {}

    /** The request's term was older than the replica's, so nothing changed. */
    record Fenced(Standing from, Term term, LeaderId leader, Boundary boundary, Term stale)
            implements Response {}

    /** The request was rejected for a human-readable reason that is unrelated to terms. */
    record Refused(Standing from, Term term, LeaderId leader, Boundary boundary, String reason)
            implements Response {}

    /** The bootstrap record is durable. The last four fields are those of {@link Program}. */
    record FoundAccepted(
            Standing from,
            Term term,
            LeaderId leader,
            GroupId group,
            int version,
            int format,
            TypeShape shape,
            boolean manual)
            implements Response {}

    /** The requested entries, which follow {@code after}. */
    record LogFetched(Standing from, Term term, LeaderId leader, EntryId after, List<Entry> entries)
            implements Response {
        public LogFetched {
            entries = LogSlice.copyOf(entries);
        }
    }

    /**
     * The replica's log does not contain {@code after}. Retry after an index below {@code hint}, or
     * after {@code base}, where the log starts.
     */
    record FetchMismatch(
            Standing from, Term term, LeaderId leader, EntryId after, Index hint, LogPosition base)
            implements Response {}

    /** The stream is open. {@code program} describes the replica's mode and versions. */
    record StreamOpened(
            Standing from,
            Term term,
            LeaderId leader,
            StreamId stream,
            EntryId last,
            Index commitIndex,
            Program program)
            implements Response {}

    /** The stream is not open here, for example after a restart. Open another one. */
    record StreamUnknown(Standing from, Term term, LeaderId leader, StreamId stream)
            implements Response {}

    /**
     * The replica's log is durable, and matches the leader's, up to {@code match}.
     *
     * @param sentMillis copied from the append; 0 if there is none, or from an older release
     * @param clock as in {@link Granted}
     * @param heap of the replica's node, added when the response is sent
     */
    record Appended(
            Standing from,
            Term term,
            LeaderId leader,
            StreamId stream,
            Index match,
            Round round,
            Report report,
            long sentMillis,
            Optional<ClockReading> clock,
            HeapReading heap)
            implements Response {
        public Appended(
                Standing from,
                Term term,
                LeaderId leader,
                StreamId stream,
                Index match,
                Round round,
                Report report) {
            this(
                    from,
                    term,
                    leader,
                    stream,
                    match,
                    round,
                    report,
                    0,
                    Optional.empty(),
                    HeapReading.ROOM);
        }

        public Appended with(ClockReading now) {
            return new Appended(
                    from,
                    term,
                    leader,
                    stream,
                    match,
                    round,
                    report,
                    sentMillis,
                    Optional.of(now),
                    heap);
        }

        /** A node with room sends no figures. */
        public Appended with(HeapReading now) {
            if (now.hasRoom()) return this;
            return new Appended(
                    from, term, leader, stream, match, round, report, sentMillis, clock, now);
        }
    }

    /** The replica's log lacks the append's previous entry. Resend from {@code hint}. */
    record Mismatch(
            Standing from, Term term, LeaderId leader, StreamId stream, Index hint, Round round)
            implements Response {}

    /** The replica withholds its next vote for the duration requested in that round. */
    record VoteHeld(Standing from, Term term, LeaderId leader, StreamId stream, Round round)
            implements Response {}

    /**
     * How much of the offered snapshot is stored.
     *
     * @param source the replica that the chunks are fetched from
     * @param stored the number of chunks stored
     * @param found how many of them the replica had already, and did not fetch
     * @param trouble the human-readable reason why the source cannot be used, if any
     */
    record SnapshotProgress(
            Standing from,
            Term term,
            LeaderId leader,
            StreamId stream,
            SnapshotId snapshot,
            ReplicaId source,
            int stored,
            int found,
            Optional<String> trouble)
            implements Response {
        /** All stored chunks were fetched. */
        public SnapshotProgress(
                Standing from,
                Term term,
                LeaderId leader,
                StreamId stream,
                SnapshotId snapshot,
                ReplicaId source,
                int stored,
                Optional<String> trouble) {
            this(from, term, leader, stream, snapshot, source, stored, 0, trouble);
        }
    }
}
