package io.ringfence.internal.replica.table;

import io.ringfence.internal.replica.table.HistoryRows.State;
import java.util.Optional;

/**
 * A new state of an entity, or its deletion.
 *
 * @param stored empty for a deletion
 * @param changedMillis as {@link Refill#doubts} takes it
 * @param differs false if the table has the row, and only the handler gets it
 */
record RowChange<S>(
        String key,
        byte[] stored,
        Optional<RowFormat.Row<S>> row,
        long changedMillis,
        boolean differs) {
    static <S> RowChange<S> of(RowFormat<S> format, String key, byte[] stored, long changedMillis) {
        if (stored.length == 0) return new RowChange<>(key, stored, Optional.empty(), -1, true);
        Optional<RowFormat.Row<S>> row = Optional.of(format.row(key, stored));
        return new RowChange<>(key, stored, row, changedMillis, true);
    }

    RowChange<S> forHandlerOnly() {
        return new RowChange<>(key, stored, row, changedMillis, false);
    }

    boolean deletes() {
        return row.isEmpty();
    }

    State state() {
        return row.map(r -> new State(r.json(), String.valueOf(r.revision()))).orElse(State.NONE);
    }

    String unreadable() {
        return row.flatMap(RowFormat.Row::unreadable).orElse(null);
    }

    int chars() {
        return row.map(r -> r.json().length()).orElse(0);
    }
}
