package io.ringfence.internal.replica.table;

import io.ringfence.api.internal.FailureText;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.fence.internal.Sql;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.persistence.internal.postgres.PlannerStatistics;
import io.ringfence.protocol.EntryId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Removes deleted entities from the database of one table, once no log has their entries (ADR
 * 0083). Used by one thread at a time.
 */
public final class TableErasure {
    /** Enough to analyze a long history. */
    private static final SqlTimeouts TIMEOUTS = new SqlTimeouts(Duration.ofMinutes(5));

    /** The application may have a table of that name, if the table never had a history. */
    private static final String IS_HISTORY =
            """
            SELECT FROM pg_attribute WHERE attrelid = to_regclass(?)
              AND attname IN ('key', 'entry', 'before', 'after', 'gap') HAVING count(*) = 5
            """;

    /** The name and the kind of each table that has a position of the same group as this one. */
    private static final String SIBLINGS =
            """
            SELECT DISTINCT table_name, kind FROM %1$s WHERE position ->> 'owner' IN
              (SELECT position ->> 'owner' FROM %1$s WHERE table_name = ?)
            """;

    /** Only the position of a refill names a key. */
    private static final String SAMPLED_REFILLS =
            "SELECT FROM pg_stats s WHERE format('%I.%I', schemaname, tablename) = ?"
                    + " AND s::text LIKE '%sweeps%'";

    private record Sibling(String name, String kind) {}

    private final String kind;
    private final Set<String> ids;
    private final TablePositions database;
    private final Set<String> remaining = new LinkedHashSet<>();
    private final Set<String> changed = new LinkedHashSet<>();
    private long historyRows;

    /** Located anew in each attempt. */
    private TableDefinition<?> table;

    /**
     * @param ids of all kinds
     */
    public TableErasure(TableDefinition<?> table, String kind, Set<String> ids) {
        this.table = table;
        this.kind = kind;
        this.ids = ids;
        this.database = new TablePositions(table, kind, 0, TIMEOUTS);
    }

    /**
     * Blocks. Returns what a further attempt has to wait for, as phrases; empty once it is done.
     *
     * @param purged the last purged entry of each partition
     * @param followed the names of the tables that the nodes have
     */
    public List<String> attempt(List<EntryId> purged, List<String> followed) {
        try {
            table = database.inTransaction(table::located);
            if (!database.inTransaction(sql -> hasPassed(sql, purged) && !awaitsAttempt(sql))) {
                return List.of("the table " + table.name() + " to catch up");
            }
            remaining.addAll(database.inTransaction(sql -> abandoned(sql, followed)));
            if (keysOf(kind).length > 0) erase();
            return List.of();
        } catch (SQLException | RuntimeException e) {
            return List.of(
                    "the table %s to delete rows (%s)"
                            .formatted(table.name(), FailureText.withClass(e)));
        }
    }

    /** A refill may still find the row of a deleted entity, and write its state to the history. */
    private boolean hasPassed(Connection sql, List<EntryId> purged) throws SQLException {
        for (int p = 0; p < purged.size(); p++) {
            TablePosition at =
                    new TablePositions(table, kind, p, TIMEOUTS).current(sql).orElse(null);
            if (at == null || !at.hasPassed(purged.get(p)) || at.refill() != null) return false;
        }
        return true;
    }

    /** A deletion that is set aside has replaced the refused state, but is not written yet. */
    private boolean awaitsAttempt(Connection sql) throws SQLException {
        return !refused(sql, "SELECT key FROM %s AND id = 0 AND attempts = 0").isEmpty();
    }

    /** Runs a statement on the rows of the keys that are set aside, and returns its one column. */
    private List<String> refused(Connection sql, String statement) throws SQLException {
        String name = RefusedRows.nameOf(table);
        if (!RefusedRows.isInUse(sql, table)) return List.of();
        String rows = name + " WHERE table_name = ? AND key = ANY (?::text[])";
        Sql.Row<String> reader = row -> row.getString(1);
        return Sql.query(sql, reader, statement.formatted(rows), table.name(), keysOf(kind));
    }

    /** Runs before the history's rows are deleted, because these rows are on their way there. */
    private void eraseRefused() throws SQLException {
        String name = RefusedRows.nameOf(table);
        if (!database.inTransaction(sql -> RefusedRows.isInUse(sql, table))) return;
        String delete = "WITH d AS (DELETE FROM %s AND id > 0 RETURNING 1) SELECT count(*) FROM d";
        historyRows += Long.parseLong(database.inTransaction(sql -> refused(sql, delete)).get(0));
        String left = "SELECT coalesce(error, 'none yet') FROM %s LIMIT 1";
        for (String error : database.inTransaction(sql -> refused(sql, left))) {
            remaining.add(
                    "the table %s refuses the change of one of the keys. Correct its error: %s"
                            .formatted(table.name(), error));
        }
        resample(name, RefusedRows.TABLE);
    }

    /** An earlier release may have had a history, so this ignores the table's options. */
    private void erase() throws SQLException {
        eraseRefused();
        if (database.inTransaction(sql -> hasRows(sql, table.states(), kind))) {
            remaining.add(
                    ("the table %s has a row with one of the keys. Unless a command has created the"
                                    + " entity again, delete the row")
                            .formatted(table.name()));
        }
        resample(table.states(), table.name());
        String history = table.name() + TableDefinition.HISTORY;
        if (database.inTransaction(sql -> isHistory(sql, table.decisions()))) {
            String[] keys = keysOf(kind);
            int deleted;
            do {
                deleted = database.inTransaction(sql -> HistoryRows.erase(sql, table, keys));
                historyRows += deleted;
            } while (deleted > 0);
            resample(table.decisions(), history);
        }
        if (database.inTransaction(sql -> finds(sql, SAMPLED_REFILLS, table.positions()))) {
            resample(table.positions(), TablePositions.TABLE);
        }
        changed.add(TablePositions.TABLE);
    }

    private void resample(String qualified, String name) throws SQLException {
        database.inTransaction(sql -> PlannerStatistics.resample(sql, qualified, ""))
                .ifPresent(remaining::add);
        changed.add(name);
    }

    /** A table that no node has any more belongs to the application, and is only named. */
    private List<String> abandoned(Connection sql, List<String> followed) throws SQLException {
        List<String> sentences = new ArrayList<>();
        Sql.Row<Sibling> reader = row -> new Sibling(row.getString(1), row.getString(2));
        String query = SIBLINGS.formatted(table.positions());
        for (Sibling each : Sql.query(sql, reader, query, table.name())) {
            if (followed.contains(each.name())) continue;
            String refused = RefusedRows.nameOf(table);
            if (RefusedRows.isInUse(sql, table)) {
                // The application does not know of these rows, so it would not drop them.
                String delete = "DELETE FROM %s WHERE table_name = ? AND key = ANY (?::text[])";
                Sql.update(sql, delete.formatted(refused), each.name(), keysOf(each.kind()));
            }
            TableNames found = TableNames.of(sql, each.name());
            List<String> names = new ArrayList<>();
            if (Sql.exists(sql, found.states()) && hasRows(sql, found.states(), each.kind())) {
                names.add(each.name());
            }
            if (isHistory(sql, found.decisions()) && hasRows(sql, found.decisions(), each.kind())) {
                names.add(each.name() + TableDefinition.HISTORY);
            }
            for (String name : names) {
                sentences.add(
                        ("the table %s has rows with these keys, and no node writes it. Drop it, or"
                                        + " add it to the nodes again")
                                .formatted(name));
            }
        }
        return sentences;
    }

    /** As a column has them. */
    private String[] keysOf(String name) {
        return ids.stream()
                .filter(id -> EntityIds.kind(id).equals(name))
                .map(id -> SqlText.key(EntityIds.key(id)))
                .toArray(String[]::new);
    }

    private boolean hasRows(Connection sql, String name, String ofKind) throws SQLException {
        return finds(
                sql,
                "SELECT FROM " + name + " WHERE key = ANY (?::text[]) LIMIT 1",
                keysOf(ofKind));
    }

    private static boolean isHistory(Connection sql, String name) throws SQLException {
        return finds(sql, IS_HISTORY, name);
    }

    private static boolean finds(Connection sql, String query, Object parameter)
            throws SQLException {
        return !Sql.query(sql, row -> true, query, parameter).isEmpty();
    }

    /** How many rows of the history were deleted. */
    public long historyRows() {
        return historyRows;
    }

    /** A sentence for each place that SQL can still read, and its remedy. */
    public Set<String> remaining() {
        return remaining;
    }

    /** The tables whose files may have deleted rows of the entities. */
    public Set<String> changed() {
        return changed;
    }
}
