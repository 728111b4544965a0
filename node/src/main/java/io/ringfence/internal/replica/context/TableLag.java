package io.ringfence.internal.replica.context;

import io.ringfence.protocol.EntryId;
import java.util.Optional;

/**
 * What a table of states lacks, as the leader on this node knows it.
 *
 * @param entries at least 1 unless the table is known to be up to date. With a feed, only the
 *     decisions of its kind count
 * @param oldest the first entry that the table lacks or has not acknowledged; {@link EntryId#ZERO}
 *     if the table may lack any earlier one
 * @param sinceMillis the time of the first entry that it lacks; {@link Long#MAX_VALUE} without one
 * @param refilled see {@link io.ringfence.outbox.OutboxStatus#refilled}
 * @param refusal names the first of the refused rows, and an error
 */
public record TableLag(
        long entries,
        Optional<EntryId> oldest,
        long sinceMillis,
        Optional<Long> refilled,
        long refusedRows,
        Optional<String> refusal) {
    public static final TableLag NONE =
            new TableLag(0, Optional.empty(), Long.MAX_VALUE, Optional.empty());

    public TableLag(
            long entries, Optional<EntryId> oldest, long sinceMillis, Optional<Long> refilled) {
        this(entries, oldest, sinceMillis, refilled, 0, Optional.empty());
    }

    public TableLag refusing(long rows, String text) {
        return new TableLag(entries, oldest, sinceMillis, refilled, rows, Optional.of(text));
    }

    /**
     * The lag of a table that has not acknowledged those decisions, and may have written some.
     *
     * @param located whether this lag was computed from the table's position
     */
    public TableLag within(FeedBacklog kept, boolean located) {
        if (kept.oldest().isEmpty()) return this;
        EntryId first = kept.oldest().get().entry();
        long firstMillis = sinceMillis;
        if (kept.sinceMillis() != Long.MAX_VALUE) {
            firstMillis = located ? Math.max(sinceMillis, kept.sinceMillis()) : kept.sinceMillis();
        }
        return new TableLag(
                located ? Math.min(entries, kept.records()) : kept.records(),
                oldest.filter(own -> own.compareTo(first) < 0).or(() -> Optional.of(first)),
                firstMillis,
                refilled,
                refusedRows,
                refusal);
    }

    /** For a table whose position has not been read since that time. */
    public static TableLag unknown(long sinceMillis) {
        return new TableLag(1, Optional.of(EntryId.ZERO), sinceMillis, Optional.empty());
    }
}
