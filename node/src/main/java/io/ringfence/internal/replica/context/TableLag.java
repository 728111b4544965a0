package io.ringfence.internal.replica.context;

import io.ringfence.protocol.EntryId;
import java.util.Optional;

/**
 * What a table of states lacks, as the leader on this node knows it.
 *
 * @param entries at least 1 unless the table is known to be up to date
 * @param oldest the first of them; {@link EntryId#ZERO} if the table may lack any earlier one
 * @param sinceMillis the time of that entry; {@link Long#MAX_VALUE} without one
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

    /** For a table whose position has not been read since that time. */
    public static TableLag unknown(long sinceMillis) {
        return new TableLag(1, Optional.of(EntryId.ZERO), sinceMillis, Optional.empty());
    }
}
