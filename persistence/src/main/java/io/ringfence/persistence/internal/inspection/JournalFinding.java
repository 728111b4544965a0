package io.ringfence.persistence.internal.inspection;

import java.time.Instant;

/** A result of inspecting a replica's journal. */
public sealed interface JournalFinding {

    /**
     * A row, without its payload.
     *
     * @param writer the id of the actor instance that wrote the row; it changes with each recovery
     * @param written the time on the writer's clock
     */
    record Row(
            long sequenceNumber,
            String manifest,
            int payloadBytes,
            String writer,
            Instant written) {}

    /** A row with a readable event. */
    record ReadableRow(Row row, io.ringfence.protocol.internal.replica.Event event)
            implements JournalFinding {}

    /** A row with an unreadable event, which prevents the replica from starting. */
    record Unreadable(Row row, String problem) implements JournalFinding {}

    /** The last deleted row, which is kept to preserve the highest sequence number. */
    record Marked(Row row) implements JournalFinding {}

    /** An inclusive range of rows that were deleted because a snapshot covers them. */
    record Removed(long from, long to) implements JournalFinding {}

    /** An inclusive range of rows that are missing, although recovery needs them. */
    record Gap(long from, long to) implements JournalFinding {}
}
