package io.ringfence.internal.replica.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.RowLock;
import io.ringfence.fence.internal.SearchPath;
import io.ringfence.fence.internal.Sql;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.outbox.internal.PoolShare;
import io.ringfence.protocol.EntryId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The stored positions of one table, which has a row here for each partition. */
public final class TablePositions {
    static final String TABLE = "ringfence_table_position";
    private static final String COLUMNS =
            "name text PRIMARY KEY, table_name text NOT NULL, kind text NOT NULL, position jsonb"
                    + " NOT NULL, "
                    + SearchPath.CREATOR;
    private static final String UNDEFINED_TABLE = "42P01";

    /** "statetab" as a number. Only one transaction at a time creates tables or positions. */
    private static final long LOCK = 0x7374617465746162L;

    private static final long POLL_MILLIS_MAX = 50;
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final TableDefinition<?> table;
    private final String kind;
    private final int partition;
    private final String row;
    private final FenceTable transactions;

    TablePositions(TableDefinition<?> table, String kind, int partition, SqlTimeouts timeouts) {
        this.table = table;
        this.kind = kind;
        this.partition = partition;
        this.row = row(table, partition);
        this.transactions = transactions(table, timeouts);
    }

    static FenceTable transactions(TableDefinition<?> table, SqlTimeouts timeouts) {
        String name = table.names() == null ? TABLE : table.positions();
        return new FenceTable(table.database(), name, COLUMNS, "", timeouts);
    }

    private static String row(TableDefinition<?> table, int partition) {
        return row(table.name(), partition);
    }

    static String row(String table, int partition) {
        return table + "/" + partition;
    }

    /** The same positions, of a table that is located. */
    TablePositions of(TableDefinition<?> located) {
        return new TablePositions(located, kind, partition, transactions.timeouts());
    }

    /** Refuses a database in which some state would stop the table. */
    TableNames locate(Connection sql, TableClaim claim) throws SQLException {
        String encoding =
                Sql.query(sql, found -> found.getString(1), "SHOW server_encoding").get(0);
        if (!encoding.equals("UTF8")) {
            throw new SQLException(
                    ("the database has the encoding %s, which cannot store all text. Give the table"
                                    + " another database: CREATE DATABASE reports ENCODING 'UTF8'"
                                    + " TEMPLATE template0")
                            .formatted(encoding));
        }
        TableNames found = TableNames.of(sql, table.name(), claim);
        if (table.names() == null || found.equals(table.names())) return found;
        // Positions that were deleted to force a refill no longer show whose the table is.
        boolean deleted = isUnused(sql, found.positions()) && isUnused(sql, table.positions());
        return deleted && Sql.exists(sql, table.states()) ? table.names() : found;
    }

    private boolean isUnused(Connection sql, String positions) throws SQLException {
        return !Sql.exists(sql, positions)
                || TableNames.owners(sql, positions, table.name()).isEmpty();
    }

    /** Runs the work in a transaction, which is a framework's if the table has one. */
    <T> T inTransaction(FenceTable.Work<T> work) throws SQLException {
        return PoolShare.run(table.database(), "table " + table.name(), () -> inTurn(work));
    }

    private <T> T inTurn(FenceTable.Work<T> work) throws SQLException {
        if (table.transactions().isEmpty()) return transactions.durably(work);
        return table.transactions()
                .get()
                .run(transactions.timeouts(), sql -> transactions.within(sql, work));
    }

    /** Creates the missing tables. A table of states that is new has no positions. */
    void create(Connection sql, TableSchema schema) throws SQLException {
        if (Sql.exists(sql, table.positions()) && schema.exist(sql)) return;
        serialize(sql);
        if (!Sql.exists(sql, table.positions())) {
            Sql.update(sql, "CREATE TABLE " + table.positions() + " (" + COLUMNS + ")");
        }
        if (schema.createStates(sql)) deleteAll(sql);
        if (schema.createHistory(sql)) {
            Sql.update(
                    sql,
                    "UPDATE "
                            + table.positions()
                            + " SET position = position || '{\"history\":false}' WHERE table_name ="
                            + " ?",
                    table.name());
        }
    }

    static void serialize(Connection sql) throws SQLException {
        SearchPath.lockSchema(sql, LOCK);
    }

    private void deleteAll(Connection sql) throws SQLException {
        Sql.update(sql, "DELETE FROM " + table.positions() + " WHERE table_name = ?", table.name());
    }

    /**
     * Locks this partition's position, and ends the session of a paused predecessor that holds it.
     *
     * @param epoch with {@code attempt}, higher for each later transaction of that owner
     */
    Optional<TablePosition> lock(Connection sql, String owner, long epoch, long attempt)
            throws SQLException {
        return new RowLock(transactions, row, row + owner, epoch, attempt)
                .acquire(sql, locking -> read(locking, table, "name = ? FOR UPDATE", row)).stream()
                        .findAny();
    }

    Optional<TablePosition> current(Connection sql) throws SQLException {
        return read(sql, table, "name = ?", row).stream().findAny();
    }

    /**
     * Gives each of the claim's partitions a position, unless another one has done so. Throws
     * {@link TableClaim.Foreign}.
     */
    void prepare(Connection sql, TableClaim claim, TableSchema schema) throws SQLException {
        if (fitting(sql, claim).isPresent()) return;
        serialize(sql);
        if (fitting(sql, claim).isPresent()) return;
        List<TablePosition> all = read(sql, table, "table_name = ? ORDER BY name", table.name());
        TablePosition first;
        if (all.isEmpty()) {
            first = claim.first(schema.isEmpty(sql));
        } else {
            first = claim.release(all);
            // Only this partition's position was deleted.
            if (all.get(0).partitions() == claim.group().partitions()) {
                write(sql, row, first);
                return;
            }
        }
        deleteAll(sql);
        for (int p = 0; p < claim.group().partitions(); p++) write(sql, row(table, p), first);
    }

    private Optional<TablePosition> fitting(Connection sql, TableClaim claim) throws SQLException {
        return read(sql, table, "name = ?", row).stream()
                .filter(found -> found.partitions() == claim.group().partitions())
                .findAny();
    }

    void write(Connection sql, TablePosition position) throws SQLException {
        write(sql, row, position);
    }

    private void write(Connection sql, String name, TablePosition position) throws SQLException {
        Sql.update(
                sql,
                "INSERT INTO "
                        + table.positions()
                        + " VALUES (?, ?, ?, ?::jsonb) ON CONFLICT (name) DO UPDATE SET kind ="
                        + " excluded.kind, position = excluded.position",
                name,
                table.name(),
                kind,
                JSON.valueToTree(position).toString());
    }

    private static List<TablePosition> read(
            Connection sql, TableDefinition<?> table, String where, String value)
            throws SQLException {
        String query = "SELECT position FROM " + table.positions() + " WHERE " + where;
        return Sql.query(sql, found -> parse(found.getString(1)), query, value);
    }

    private static TablePosition parse(String json) throws SQLException {
        try {
            return JSON.readValue(json, TablePosition.class);
        } catch (JsonProcessingException e) {
            throw new SQLException("a row of " + TABLE + " is invalid: delete it", e);
        }
    }

    /** The last entry that the table has of that entity's partition, if it has a position. */
    static Optional<EntryId> reached(Connection sql, TableDefinition<?> table, String id)
            throws SQLException {
        List<TablePosition> first = read(sql, table, "name = ?", row(table, 0));
        if (first.isEmpty()) return Optional.empty();
        String own = row(table, Partition.of(id, first.get(0).partitions()));
        return read(sql, table, "name = ?", own).stream().map(TablePosition::entry).findAny();
    }

    /** See {@code StateTable.await}. */
    public static boolean await(TableDefinition<?> table, String key, EntryId at, Duration within)
            throws SQLException, InterruptedException {
        Deadline end = Deadline.after(within);
        long pauseMillis = 2;
        while (!has(table, key, at, end)) {
            if (end.isOver()) return false;
            TimeUnit.MILLISECONDS.sleep(Math.min(pauseMillis, end.left().toMillis()));
            pauseMillis = Math.min(2 * pauseMillis, POLL_MILLIS_MAX);
        }
        return true;
    }

    private static boolean has(TableDefinition<?> table, String key, EntryId at, Deadline end)
            throws SQLException {
        try {
            return transactions(table, new SqlTimeouts(end.left().plusSeconds(1)))
                    .reading(sql -> has(sql, table.located(sql), key, at));
        } catch (SQLException e) {
            // The first transaction of a new table may not have committed yet.
            if (UNDEFINED_TABLE.equals(e.getSQLState())) return false;
            throw e;
        }
    }

    private static boolean has(Connection sql, TableDefinition<?> table, String key, EntryId at)
            throws SQLException {
        Sql.Row<Optional<TablePosition>> ofTheKey =
                found -> {
                    TablePosition position = parse(found.getString(3));
                    String id = EntityIds.of(found.getString(2), key);
                    String own = row(table, Partition.of(id, position.partitions()));
                    return found.getString(1).equals(own)
                            ? Optional.of(position)
                            : Optional.empty();
                };
        String query =
                "SELECT name, kind, position FROM " + table.positions() + " WHERE table_name = ?";
        Optional<TablePosition> passed =
                Sql.query(sql, ofTheKey, query, table.name()).stream()
                        .flatMap(Optional::stream)
                        .filter(position -> position.hasPassed(at))
                        .findAny();
        if (passed.isEmpty()) return false;
        if (passed.get().refusing() && RefusedRows.hasChange(sql, table, key)) return false;
        // A command that changes nothing, or that is a retry, leaves a stale row as it is.
        Refill refill = passed.get().refill();
        return refill == null || !refill.doubts(key, TableRows.changedMillis(sql, table, key));
    }
}
