package io.ringfence.persistence.inspection;

import java.time.Instant;

/** A result of inspecting a replica's journal. */
public sealed interface JournalFinding {

    /**
     * A row, without its payload.
     *
     * @param manifest what the payload says it is
     * @param writer the run of the actor that wrote it; another one begins with each recovery
     * @param written by the clock of the machine that wrote it
     */
    record Row(
            long sequenceNumber,
            String manifest,
            int payloadBytes,
            String writer,
            Instant written) {}

    /** A row with a readable event. */
    record ReadableRow(Row row, io.ringfence.protocol.replica.Event event)
            implements JournalFinding {}

    /** A row with an unreadable event, and why. A replica does not start with it. */
    record Unreadable(Row row, String wrong) implements JournalFinding {}

    /** A row that is deleted, and kept for its number: the highest of those deleted. */
    record Marked(Row row) implements JournalFinding {}

    /** Rows that are gone for good reason: a snapshot stands for them. Both ends included. */
    record Removed(long from, long to) implements JournalFinding {}

    /** Rows that should be there: a replica that starts lacks these events. Both ends included. */
    record Gap(long from, long to) implements JournalFinding {}
}
