package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.Invariants;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.List;
import java.util.Optional;

/** An event in a replica's journal. */
public sealed interface Event {
    /** The first start on an empty journal, as a new incarnation. */
    record Started(Incarnation incarnation) implements Event {}

    /** The term advanced to {@code term}, in which the replica has not voted yet. */
    record TermAdvanced(Term term) implements Event {}

    /** The replica is in {@code term}, and its vote in that term went to {@code leader}. */
    record VoteGranted(Term term, LeaderId leader) implements Event {}

    /** This replica is a voter of the bootstrapped group; provisional while its log is empty. */
    record GroupFounded(Founding founding) implements Event {}

    /** Replaces all entries after {@code previous}, and records the commit index. */
    record EntriesAppended(EntryId previous, List<Entry> entries, Index commitIndex)
            implements Event {
        public EntriesAppended {
            entries = List.copyOf(entries);
            Invariants.check(!entries.isEmpty(), "an append that is written has entries", previous);
        }
    }

    /**
     * This replica becomes a new incarnation, which is recovering until it is readmitted.
     *
     * @param keeps whether its log has committed entries that the group lost, in which case no
     *     leader may make it drop the log
     * @param nonce replaces that of the incarnation: see {@link LostWrites}
     */
    record Quarantined(String reason, boolean keeps, Optional<String> nonce) implements Event {
        public Quarantined(String reason, boolean keeps) {
            this(reason, keeps, Optional.empty());
        }

        public Quarantined(String reason) {
            this(reason, false);
        }

        Incarnation successorOf(Incarnation before) {
            return new Incarnation(nonce.orElse(before.nonce()), before.generation()).next();
        }
    }

    /** This recovering replica dropped its log, to receive the log of the group's leader. */
    record RebuildStarted(Founding founding) implements Event {}

    /**
     * This replica joined the group while no voter had its id. Entries up to {@code since} may name
     * earlier incarnations of it.
     */
    record Joined(Founding founding, EntryId since) implements Event {}

    /** The rebuilt log contains the replica's committed readmission, so it is a voter again. */
    record Rebuilt(EntryId readmission) implements Event {}

    /** A snapshot is completely stored, and the log is compacted up to {@code base}. */
    record SnapshotTaken(Snapshot snapshot, EntryId base) implements Event {}

    /** A snapshot from another replica is stored, and replaces the log up to its entry. */
    record SnapshotInstalled(Snapshot snapshot) implements Event {}

    /** The newest snapshot is unreadable, so the replica falls back to the previous one. */
    record SnapshotRefused(SnapshotId snapshot, String reason) implements Event {}

    /**
     * The operator chose this replica of the group {@code from} as the recovery source. It leaves
     * the group and becomes a new incarnation. The next group is bootstrapped from its log.
     *
     * @param since the entry id at which its state starts the next group, above any that the lost
     *     replicas may have written; zero if the log continues without a gap
     */
    record SetApart(GroupId from, Incarnation incarnation, Term term, EntryId since)
            implements Event {
        public SetApart(GroupId from, Incarnation incarnation, Term term) {
            this(from, incarnation, term, EntryId.ZERO);
        }
    }

    /** The term that the event records, if any. */
    static Optional<Term> termOf(Event event) {
        if (event instanceof TermAdvanced e) return Optional.of(e.term());
        if (event instanceof VoteGranted e) return Optional.of(e.term());
        if (event instanceof SetApart e) return Optional.of(e.term());
        return Optional.empty();
    }
}
