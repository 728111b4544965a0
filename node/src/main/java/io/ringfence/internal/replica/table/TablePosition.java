package io.ringfence.internal.replica.table;

import io.ringfence.internal.replica.context.TableLag;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Log;
import java.util.Optional;

/**
 * How far a table has followed one partition. The database stores it as JSON, in the transaction
 * that writes the rows, so the names of the components cannot change.
 *
 * @param owner the group that follows; null until a partition takes the position
 * @param start how a partition takes the position; null afterwards
 * @param layout the type of the rows' JSON, and whether the table has a handler; empty if mixed
 * @param code the {@link ReleaseCode} that has written or is comparing all rows; null if unknown
 * @param history whether the decisions up to here were written to the history
 * @param refill null unless one is running
 * @param refusing whether the partition has {@link RefusedRows}. An earlier build drops this
 */
record TablePosition(
        String owner,
        Start start,
        int partitions,
        String layout,
        String code,
        boolean history,
        Progress progress,
        Refill refill,
        boolean refusing) {
    /** What the table had when the positions of its partitions were created. */
    enum Start {
        /** No rows, so even the oldest entries of the log take none back in time. */
        EMPTY,
        /** The entities of the frozen backup from which the group started. */
        HANDED_OVER,
        UNKNOWN
    }

    /**
     * The last entry that the table has.
     *
     * @param changedMillis the time of the last decision of the table's kind
     * @param frozen whether the partition was frozen
     */
    record Progress(long epoch, long index, long stampMillis, long changedMillis, boolean frozen) {
        static final Progress NONE = new Progress(0, 0, 0, 0, false);

        /** Anything may have changed up to that entry. */
        static Progress at(EntryId entry, long stampMillis) {
            return new Progress(
                    entry.epoch().value(), entry.index().value(), stampMillis, stampMillis, false);
        }

        EntryId entry() {
            return EntryId.of(epoch, index);
        }
    }

    TablePosition(
            String owner,
            Start start,
            int partitions,
            String layout,
            String code,
            boolean history,
            Progress progress,
            Refill refill) {
        this(owner, start, partitions, layout, code, history, progress, refill, false);
    }

    TablePosition refusing(boolean has) {
        return new TablePosition(
                owner, start, partitions, layout, code, history, progress, refill, has);
    }

    EntryId entry() {
        return progress.entry();
    }

    TablePosition with(Progress next, Refill running) {
        return new TablePosition(
                owner, start, partitions, layout, code, history, next, running, refusing);
    }

    TablePosition writtenBy(String otherLayout, String otherCode) {
        return new TablePosition(
                owner,
                start,
                partitions,
                otherLayout,
                otherCode,
                history,
                progress,
                refill,
                refusing);
    }

    /** See {@link Refill#and}. Any other refill does the work of a conversion, and replaces it. */
    TablePosition refilling(boolean all, long missedIndex, long missedMillis) {
        Refill running = refill == null || refill.converts() ? Refill.CHECK : refill;
        return with(progress, running.and(all, missedIndex, missedMillis));
    }

    /** What the table lacks of a replica with that log. */
    TableLag lag(Index applied, Log log) {
        Index next = entry().index().next();
        long entries = Math.max(0, applied.minus(entry().index()));
        long sinceMillis = Long.MAX_VALUE;
        if (!next.isAfter(log.base().index())) sinceMillis = progress.stampMillis();
        else if (entries > 0 && log.idAt(next).isPresent()) sinceMillis = log.stampAt(next);
        if (refill != null) {
            return new TableLag(
                    Math.max(1, entries),
                    Optional.of(EntryId.ZERO),
                    sinceMillis,
                    Optional.of(refill.compared()));
        }
        // The log may be compacted, and then the epoch of the next entry is a guess.
        EntryId guess = progress.index() == 0 ? EntryId.ZERO : new EntryId(entry().epoch(), next);
        Optional<EntryId> oldest = Optional.of(log.idAt(next).orElse(guess));
        return new TableLag(
                entries, oldest.filter(any -> entries > 0), sinceMillis, Optional.empty());
    }

    /** Whether the table has passed that entry. A refill may still doubt its rows. */
    boolean hasPassed(EntryId at) {
        return owner != null && entry().compareTo(at) >= 0;
    }
}
