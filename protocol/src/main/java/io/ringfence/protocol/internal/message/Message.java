package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;

/**
 * A message to the rules. There are four families: from a leader to a replica, a replica's
 * responses ({@link Response}), snapshot chunks between replicas ({@link SnapshotChunkMessage}),
 * and messages from the actors on the same node ({@link Local}, {@link MembershipMessage}, {@link
 * MachineMessage}). Time, random numbers and requests arrive only as the last kind.
 */
public sealed interface Message
        permits Message.FromLeader,
                Message.Probe,
                Response,
                SnapshotChunkMessage,
                MembershipMessage,
                MachineMessage,
                Local {
    /** A message from a leader or candidate to a replica, which rejects it if the term is stale. */
    sealed interface FromLeader extends Message {
        Term term();

        LeaderId leader();

        Boundary boundary();
    }

    /** A pre-vote request. The replica reports its status, writes nothing and keeps its term. */
    record Probe(Nonce nonce, LeaderId asker, Roster roster) implements Message {}

    /** Requests the replica's vote in a term. */
    record RequestVote(Term term, LeaderId leader, Roster roster) implements FromLeader {
        @Override
        public Boundary boundary() {
            return Boundary.VOTE;
        }
    }

    /** Bootstraps a group. All initial voters have granted their vote in this term. */
    record Found(Term term, LeaderId leader, Founding founding) implements FromLeader {
        @Override
        public Boundary boundary() {
            return Boundary.FOUNDING;
        }
    }

    /**
     * Requests the entries after {@code after}, from a replica whose vote in {@code term} reported
     * {@code incarnation} and {@code last}.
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
     * Opens a replication stream. From then on the replica rejects appends of any other stream.
     *
     * @param rebuilds the incarnation of a recovering replica that may drop its log, because a
     *     quorum of other replicas is known to hold all committed entries; otherwise empty
     * @param joins a committed entry as of which this replica id is not a voter, so that the
     *     replica can join without a rebuild. Only a serving leader sets it
     */
    record OpenStream(
            Term term,
            LeaderId leader,
            StreamId stream,
            Founding founding,
            Optional<Incarnation> rebuilds,
            Optional<EntryId> joins)
            implements FromLeader {

        @Override
        public Boundary boundary() {
            return Boundary.HANDSHAKE;
        }
    }

    /**
     * Entries that follow {@code previous}. Without entries, a heartbeat that may raise the commit
     * index.
     *
     * @param quiet whether the replica need not respond if it accepts the append. Older releases
     *     respond anyway
     * @param sentMillis on the leader's monotonic clock. Older releases send 0
     */
    record Append(
            Term term,
            LeaderId leader,
            StreamId stream,
            EntryId previous,
            List<Entry> entries,
            Index commitIndex,
            Round round,
            boolean quiet,
            long sentMillis)
            implements FromLeader {
        public Append {
            entries = List.copyOf(entries);
        }

        @Override
        public Boundary boundary() {
            return Boundary.APPLY;
        }

        /** The match index after this append. The replica's log may extend beyond it. */
        public Index match() {
            return previous.index().plus(entries.size());
        }
    }

    /**
     * Offers a snapshot in place of compacted entries. Its chunks come from {@code source}.
     *
     * @param confirmed whether a quorum has computed that state. A replica that holds the snapshot
     *     as an unconfirmed copy learns of the confirmation from such an offer. Older releases send
     *     false
     */
    record InstallSnapshot(
            Term term,
            LeaderId leader,
            StreamId stream,
            Snapshot snapshot,
            ReplicaId source,
            boolean confirmed)
            implements FromLeader {

        @Override
        public Boundary boundary() {
            return Boundary.SNAPSHOT;
        }
    }

    /**
     * The replica's state has diverged from the majority's. It is damaged, and must not vote.
     *
     * @param of the incarnation that the verdict is about; older releases name none
     */
    record Quarantine(
            Term term, LeaderId leader, StreamId stream, String reason, Optional<Incarnation> of)
            implements FromLeader {

        @Override
        public Boundary boundary() {
            return Boundary.DIGEST;
        }
    }

    /**
     * Asks the replica to withhold its next vote, so that this leader can serve lease reads.
     *
     * @param millis the maximum duration; 0 releases the lease
     */
    record HoldVote(Term term, LeaderId leader, StreamId stream, Round round, long millis)
            implements FromLeader {
        public HoldVote {
            if (millis < 0 || millis > Follower.Times.LEASE_MILLIS_MAX) {
                throw new IllegalArgumentException("invalid lease duration: " + millis + " ms");
            }
        }

        @Override
        public Boundary boundary() {
            return Boundary.LEASE;
        }
    }
}
