package io.ringfence.protocol.message;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Follower;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.Nonce;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.Round;
import io.ringfence.protocol.StreamId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.Snapshot;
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
}
