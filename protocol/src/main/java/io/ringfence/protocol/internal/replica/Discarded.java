package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Log;
import java.util.List;
import java.util.Optional;

/**
 * Entries that a replica discarded in favor of a leader's log, and did not know to be committed.
 * They are always reported. Logs, metrics and {@code journal inspect} all use this definition.
 *
 * @param replaced overwritten by entries of a newer leader, so they were never committed
 * @param doubtful the leader may have these, so some may be committed and be replicated again
 */
public record Discarded(List<EntryId> replaced, List<EntryId> doubtful) {
    public Discarded {
        replaced = List.copyOf(replaced);
        doubtful = List.copyOf(doubtful);
    }

    /** An upper bound on the number of lost entries. */
    public int count() {
        return replaced.size() + doubtful.size();
    }

    /**
     * The entries that the event discards; empty if there are none.
     *
     * @param before the state before the event
     * @param commit the highest index that the replica knows to be committed
     */
    public static Optional<Discarded> by(Event event, ReplicaState before, Index commit) {
        Log log = before.log();
        if (event instanceof Event.EntriesAppended e) {
            boolean cuts = !e.previous().equals(log.lastId()) && log.holds(e.previous());
            return cuts ? of(log.idsAfter(e.previous().index()), List.of()) : Optional.empty();
        }
        if (event instanceof Event.SnapshotInstalled e) {
            return installed(e.snapshot().at(), log, uncommitted(log, commit));
        }
        // The replica has not received any of the leader's log yet.
        boolean dropped = event instanceof Event.RebuildStarted || event instanceof Event.Joined;
        if (dropped) return of(List.of(), uncommitted(log, commit));
        return Optional.empty();
    }

    private static Optional<Discarded> of(List<EntryId> replaced, List<EntryId> doubtful) {
        Discarded all = new Discarded(replaced, doubtful);
        return all.count() == 0 ? Optional.empty() : Optional.of(all);
    }

    private static List<EntryId> uncommitted(Log log, Index commit) {
        return log.idsAfter(commit.max(log.base().index()).min(log.lastId().index()));
    }

    /**
     * A log that has the snapshot's entry loses nothing. Earlier entries are part of the snapshot
     * if they have its epoch, and so the same leader. Otherwise their fate is unknown here.
     */
    private static Optional<Discarded> installed(EntryId at, Log log, List<EntryId> uncommitted) {
        if (log.holds(at)) return Optional.empty();
        int below = 0;
        for (EntryId id : uncommitted) if (id.index().isBefore(at.index())) below++;
        boolean held = below > 0 && uncommitted.get(below - 1).epoch().equals(at.epoch());
        return of(
                uncommitted.subList(below, uncommitted.size()),
                held ? List.of() : uncommitted.subList(0, below));
    }
}
