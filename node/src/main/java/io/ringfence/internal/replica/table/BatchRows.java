package io.ringfence.internal.replica.table;

import io.ringfence.internal.replica.entity.EntityRange;
import io.ringfence.internal.replica.table.HistoryRows.State;
import io.ringfence.internal.replica.table.TableRows.Known;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rows for as much of a batch as fits a transaction. They can be far larger than the log's
 * entries: a row has the fields that are not stored, and a history has the former state too.
 */
final class BatchRows<S> {
    private final TableRows<S> table;
    private final RowFormat<S> format;
    private final Batch batch;
    private final Map<String, Known> known;
    private final Map<String, RowChange<S>> changes = new LinkedHashMap<>();
    private final List<RowChange<S>> page = new ArrayList<>();
    private final List<String[]> history = new ArrayList<>();
    private long chars;

    private BatchRows(
            TableRows<S> table, RowFormat<S> format, Batch batch, Map<String, Known> known) {
        this.table = table;
        this.format = format;
        this.batch = batch;
        this.known = new HashMap<>(known);
    }

    /** Only reads the database. One decision or key may exceed the table's limit. */
    static <S> BatchRows<S> of(Connection sql, TableRows<S> table, RowFormat<S> format, Batch all)
            throws SQLException {
        Map<String, Known> known = table.read(sql, needed(table, all), all.from().refusing());
        BatchRows<S> rows = new BatchRows<>(table, format, all, known);
        for (int fit = rows.convert(); fit < rows.batch.size(); fit = rows.convert()) {
            rows = new BatchRows<>(table, format, rows.batch.first(fit), known);
        }
        rows.compare(sql);
        return rows;
    }

    /** The keys whose rows have to be read, in order, and whether their states have to be too. */
    private static Map<String, Boolean> needed(TableRows<?> table, Batch batch) {
        Map<String, Boolean> keys = new LinkedHashMap<>();
        if (table.hasHistory()) {
            for (LoggedDecision each : batch.decisions()) {
                keys.merge(each.key(), each.state().isPresent(), Boolean::logicalOr);
            }
        }
        boolean marks = marks(table, batch);
        batch.swept().forEach(key -> keys.merge(key, marks, Boolean::logicalOr));
        batch.filled().forEach(item -> keys.merge(item.key(), marks, Boolean::logicalOr));
        return keys;
    }

    /** Whether the history gets a row for each difference that the page finds. */
    private static boolean marks(TableRows<?> table, Batch batch) {
        Refill refill = batch.from().refill();
        return table.hasHistory() && refill != null && refill.findsChanges();
    }

    /** Returns how many of the batch's decisions and keys fit. */
    private int convert() {
        Map<String, LoggedDecision> last = new HashMap<>();
        for (LoggedDecision each : batch.decisions()) {
            if (each.state().isPresent()) last.put(each.key(), each);
        }
        int count = 0;
        for (LoggedDecision each : batch.decisions()) {
            if (isFull() || (table.hasHistory() && !known.containsKey(each.key()))) return count;
            if (table.hasHistory()) explain(each);
            else if (each.equals(last.get(each.key()))) add(change(each));
            count++;
        }
        for (String key : batch.swept()) {
            if (isFull() || !known.containsKey(key)) return count;
            sweep(key);
            count++;
        }
        for (EntityRange.Item each : batch.filled()) {
            if (isFull() || !known.containsKey(each.key())) return count;
            fill(each);
            count++;
        }
        return count;
    }

    private boolean isFull() {
        return chars >= table.charsMax();
    }

    private RowChange<S> change(LoggedDecision decision) {
        byte[] stored = decision.state().orElseThrow().get();
        return RowChange.of(format, decision.key(), stored, decision.stampMillis());
    }

    /** The order is that of the last changes, in which a unique value may pass between keys. */
    private void add(RowChange<S> change) {
        changes.remove(change.key());
        changes.put(change.key(), change);
        chars += change.chars();
    }

    private void add(String[] row) {
        history.add(row);
        chars += HistoryRows.chars(row);
    }

    /** The log has only the state after a decision. */
    private void explain(LoggedDecision decision) {
        Known row = known.get(decision.key());
        Refill refill = batch.from().refill();
        boolean gap = refill != null && refill.doubts(decision.key(), row.changedMillis());
        if (decision.state().isEmpty()) {
            State unchanged = new State(null, row.state().revision());
            add(table.history().decision(decision, unchanged, unchanged, gap));
            return;
        }
        RowChange<S> change = change(decision);
        add(change);
        add(table.history().decision(decision, row.state(), change.state(), gap));
        known.put(decision.key(), new Known(change.state(), Long.MAX_VALUE, false));
    }

    /** Whether a page has nothing to add: the key's last change is written, or is set aside. */
    private boolean isCurrent(String key) {
        return changes.containsKey(key) || known.get(key).setAside();
    }

    private void sweep(String key) {
        if (isCurrent(key) || !known.get(key).exists()) return;
        addFound(RowChange.of(format, key, new byte[0], 0));
    }

    private void fill(EntityRange.Item item) {
        if (isCurrent(item.key())) return;
        Known row = known.get(item.key());
        boolean missed = batch.from().refill().findsChanges();
        long changedMillis = missed ? 0 : Math.max(0, row.changedMillis());
        RowChange<S> change = RowChange.of(format, item.key(), item.state(), changedMillis);
        if (!row.exists()) {
            addFound(change);
            return;
        }
        page.add(change);
        chars += change.chars();
        if (marks(table, batch)) chars += change.chars() + row.state().json().length();
    }

    private void addFound(RowChange<S> change) {
        add(change);
        if (!marks(table, batch)) return;
        State before = known.get(change.key()).state();
        add(table.history().gap(batch.to(), change.key(), before, change.state()));
    }

    private void compare(Connection sql) throws SQLException {
        Set<String> differing = table.differing(sql, page);
        for (RowChange<S> each : page) {
            if (differing.contains(each.key())) addFound(each);
            else if (batch.from().refill().rewrites()) add(each.forHandlerOnly());
        }
    }

    /** The part of the batch that these rows are for. */
    Batch batch() {
        return batch;
    }

    /** At most one for each key. */
    Collection<RowChange<S>> changes() {
        return changes.values();
    }

    List<String[]> history() {
        return history;
    }
}
