package io.ringfence.benchmarks.load;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A table with a row for each event, which all systems rebuild with the same SQL. */
public final class ReadModel {
    public static final int ENTITIES = 10_000;
    public static final int VALUE_BYTES = 111;

    /** A fill gives each entity in turn this many events, with the next {@link RandomValues}. */
    public static final int EVENTS_PER_DECISION = 100;

    private static final int REBUILD_MINUTES_MAX = 10;

    public record Row(String entity, long sequence, String value) {}

    private final Semaphore written = new Semaphore(0);

    /** Creates the table, or replaces it with an empty one. */
    public static void empty(Connection sql) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS read_model");
            statement.execute(
                    "CREATE TABLE read_model (entity text, sequence bigint, value text,"
                            + " PRIMARY KEY (entity, sequence))");
            statement.execute("CHECKPOINT");
        }
    }

    /** The number of rows and their checksum. Waits for the transaction that writes. */
    public static String digest(Connection sql) throws SQLException {
        String query =
                "SELECT count(*), sum(hashtext(entity || sequence || value)) FROM read_model";
        try (Statement statement = sql.createStatement()) {
            statement.execute("BEGIN; LOCK read_model; COMMIT");
            try (ResultSet row = statement.executeQuery(query)) {
                row.next();
                return row.getLong(1) + " rows with the checksum " + row.getLong(2);
            }
        }
    }

    public void write(Connection sql, List<Row> rows) throws SQLException {
        try (PreparedStatement insert =
                sql.prepareStatement("INSERT INTO read_model VALUES (?, ?, ?)")) {
            for (Row row : rows) {
                insert.setString(1, row.entity());
                insert.setLong(2, row.sequence());
                insert.setString(3, row.value());
                insert.addBatch();
            }
            insert.executeBatch();
        }
        written.release(rows.size());
    }

    /** Waits until this process has written that many more rows. */
    public void await(int rows) throws InterruptedException {
        if (!written.tryAcquire(rows, REBUILD_MINUTES_MAX, TimeUnit.MINUTES)) {
            throw new IllegalStateException(
                    "%d of %d rows are written after %d minutes"
                            .formatted(written.availablePermits(), rows, REBUILD_MINUTES_MAX));
        }
    }
}
