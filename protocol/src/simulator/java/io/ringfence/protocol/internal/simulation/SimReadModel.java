package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.effects.EventId;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A database that stores events with its position, and that sometimes loses its latest rows. */
final class SimReadModel {
    static final String NOTICED = "a gap in a read model stops delivery";
    static final String REAL = "only a gap in a read model stops delivery";

    private final NavigableSet<EventId> rows = new TreeSet<>();

    /** Rows that the database had, and that follow its position. */
    private final NavigableSet<EventId> lost = new TreeSet<>();

    private long gaps;

    private EventId position() {
        return rows.isEmpty() ? EventId.ZERO : rows.last();
    }

    void loseLatestRow() {
        if (!rows.isEmpty()) lost.add(rows.pollLast());
    }

    /**
     * Writes an event. At a gap, an operator accepts the position first.
     *
     * @param written what the product's state says that the database has had
     * @param owed the last event that left the outbox by a delivery in data format 3, by the model
     */
    void write(EventId event, EventId written, EventId owed) {
        if (written.isAfter(position())) {
            Ledger.check(!lost.isEmpty(), REAL, written + " follows " + position());
            gaps++;
            advance(written);
        }
        Ledger.check(lost.floor(owed) == null, NOTICED, event + " is written without " + lost);
        if (event.isAfter(position())) advance(event);
    }

    private void advance(EventId to) {
        rows.add(to);
        lost.headSet(to, true).clear();
    }

    long gaps() {
        return gaps;
    }
}
