package io.ringfence.persistence.internal.inspection;

import com.typesafe.config.Config;
import io.ringfence.fence.internal.Sql;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Schema;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkScan;
import io.ringfence.persistence.internal.snapshot.ChunkSql;
import io.ringfence.persistence.internal.snapshot.ChunkSql.Key;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.ChunksFinding;
import io.ringfence.persistence.internal.snapshot.DiskDamage;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the replicas' data without Akka, in one read-only transaction with a consistent view. Safe
 * while the node runs, but PostgreSQL cannot vacuum deleted rows until the inspection is closed.
 *
 * <p>Blocking, and not thread-safe. Rows are streamed through a cursor. Every method throws {@link
 * InspectionFailure} if the database does not respond.
 */
public final class JournalInspection implements AutoCloseable {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(60);
    private static final int ROWS_FETCHED = 10;
    private static final int CHUNKS_FETCHED = 100;
    private static final String EVENTS =
            "SELECT sequence_number, deleted, writer, write_timestamp, event_ser_id,"
                    + " event_ser_manifest, event_payload FROM event_journal WHERE persistence_id ="
                    + " ? ORDER BY sequence_number";
    private static final String STATES =
            "SELECT sequence_number, created, snapshot_ser_id, snapshot_ser_manifest,"
                    + " snapshot_payload FROM snapshot WHERE persistence_id = ? ORDER BY"
                    + " sequence_number";
    private static final String NEWEST_STATE =
            "SELECT coalesce(max(sequence_number), 0) FROM snapshot WHERE persistence_id = ?";
    private static final String CHUNKS =
            "SELECT epoch, log_index, content_key, number FROM ringfence_chunk"
                    + " WHERE persistence_id = ? ORDER BY epoch, log_index, content_key, number";
    private static final String OWNERS =
            "SELECT persistence_id FROM event_journal UNION SELECT persistence_id FROM snapshot";

    private final Connection connection;
    private final int version;
    private final Runnable onClose;
    private final RingfenceSerializer serializer = new RingfenceSerializer();

    private JournalInspection(Connection connection, int version, Runnable onClose) {
        this.connection = connection;
        this.version = version;
        this.onClose = onClose;
    }

    /** Throws {@link InspectionFailure} if the database is unreachable or lacks the tables. */
    public static JournalInspection of(Database database) {
        return of(database, () -> {});
    }

    /**
     * Inspects the embedded database of an unused data directory. Starts its server if necessary,
     * which recovers after a kill, and stops it in {@link #close}. A server that a killed node left
     * running keeps running.
     *
     * @throws StartupException if a running process holds the lock, the path is not a data
     *     directory, or the server does not start
     */
    public static JournalInspection ofDirectory(Path path, Config config)
            throws InterruptedException {
        DataDirectory directory = DataDirectory.reopen(path);
        try {
            BorrowedPostgres server = BorrowedPostgres.start(directory, config);
            Runnable onClose =
                    () -> {
                        server.close();
                        directory.close();
                    };
            return of(server.database(), onClose);
        } catch (StartupException | InterruptedException e) {
            directory.close();
            throw e;
        }
    }

    private static JournalInspection of(Database database, Runnable onClose) {
        try {
            Connection connection = database.connect(QUERY_TIMEOUT);
            try {
                return new JournalInspection(connection, begin(connection, database), onClose);
            } catch (SQLException | RuntimeException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            onClose.run();
            throw failure("inspect " + database, e);
        } catch (RuntimeException e) {
            onClose.run();
            throw e;
        }
    }

    /** Returns the schema version. Disables the idle timeout, because a pager may stall output. */
    private static int begin(Connection connection, Database database) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET idle_in_transaction_session_timeout = 0");
            connection.setReadOnly(true);
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);
            int version = Schema.version(statement);
            if (version == 0) {
                throw new InspectionFailure(database + " has no tables of Ringfence", null);
            }
            return version;
        }
    }

    /** The persistence ids with rows, in order, as in {@link Journal#persistenceId}. */
    public List<String> persistenceIds() {
        String chunks = version < 2 ? "" : " UNION SELECT persistence_id FROM ringfence_chunk";
        try {
            return Sql.query(connection, row -> row.getString(1), OWNERS + chunks + " ORDER BY 1");
        } catch (SQLException e) {
            throw failure("list the persistence ids", e);
        }
    }

    /** Reports every row of a replica's journal in order, and the gaps between rows. */
    public void events(String persistenceId, Consumer<JournalFinding> consumer) {
        each(EVENTS, ROWS_FETCHED, persistenceId, new EventScan(newest(persistenceId), consumer));
    }

    private long newest(String persistenceId) {
        long[] newest = {0};
        each(NEWEST_STATE, 1, persistenceId, row -> newest[0] = row.getLong(1));
        return newest[0];
    }

    /** Reports every Akka snapshot of the replica's actor, oldest first. */
    public void states(String persistenceId, Consumer<StateFinding> consumer) {
        each(STATES, 1, persistenceId, row -> consumer.accept(state(row)));
    }

    private StateFinding state(ResultSet row) throws SQLException {
        byte[] payload = row.getBytes(5);
        Optional<ReplicaState> state = Optional.empty();
        String problem = "";
        try {
            Object value = decoded(row.getInt(3), row.getString(4), payload);
            if (value instanceof ReplicaState s) state = Optional.of(s);
            else problem = "it is not a state of a replica but " + row.getString(4);
        } catch (CorruptRecord e) {
            problem = e.getMessage();
        }
        Instant written = Instant.ofEpochMilli(row.getLong(2));
        return new StateFinding(row.getLong(1), written, payload.length, state, problem);
    }

    private Object decoded(int serializerId, String manifest, byte[] payload) {
        if (serializerId == RingfenceSerializer.IDENTIFIER) {
            return serializer.fromBinary(payload, manifest);
        }
        throw new CorruptRecord(manifest, "it was written by serializer " + serializerId);
    }

    /** Reads, verifies and reports every snapshot and draft in the chunk store, by entry id. */
    public void chunks(String persistenceId, Consumer<ChunksFinding> consumer) {
        if (version < 2) return;
        ChunkSql sql = new ChunkSql(persistenceId, version >= 3);
        ChunkScan[] scan = {null};
        each(
                CHUNKS,
                CHUNKS_FETCHED,
                persistenceId,
                row -> {
                    EntryId id = EntryId.of(row.getLong(1), row.getLong(2));
                    Key key = new Key(id, row.getString(3));
                    if (scan[0] == null || !scan[0].key().equals(key)) {
                        if (scan[0] != null) consumer.accept(scan[0].finding());
                        scan[0] = new ChunkScan(key);
                    }
                    scanChunk(sql, row.getInt(4), scan[0]);
                });
        if (scan[0] != null) consumer.accept(scan[0].finding());
    }

    /** Uses a savepoint, so that a damaged page fails only this chunk, not the transaction. */
    private void scanChunk(ChunkSql sql, int number, ChunkScan scan) throws SQLException {
        Savepoint before = connection.setSavepoint();
        try {
            sql.read(connection, scan.key(), number).ifPresent(chunk -> scan.add(number, chunk));
        } catch (SQLException e) {
            if (!DiskDamage.causes(e)) throw e;
            connection.rollback(before);
            scan.addUnreadable(number);
        }
        connection.releaseSavepoint(before);
    }

    /** The records of a snapshot that {@link #chunks} has found intact. */
    public SnapshotReader records(String persistenceId, ChunkedSnapshot snapshot) {
        ChunkSql sql = new ChunkSql(persistenceId, version >= 3);
        return SnapshotReader.ofChunks(number -> chunk(sql, snapshot, number), snapshot);
    }

    private Payload chunk(ChunkSql sql, ChunkedSnapshot snapshot, int number) {
        try {
            return sql.read(connection, Key.of(snapshot), number)
                    .map(chunk -> Payload.wrap(chunk.bytes()))
                    .orElseThrow(() -> new ChunkFailure.Missing(snapshot, number));
        } catch (SQLException e) {
            throw failure("read " + snapshot, e);
        }
    }

    /** Ends the transaction, and stops the server if this inspection started it. */
    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw failure("end", e);
        } finally {
            onClose.run();
        }
    }

    private interface RowVisitor {
        void visit(ResultSet row) throws SQLException;

        default void end() {}
    }

    private void each(String query, int fetched, String persistenceId, RowVisitor visitor) {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setFetchSize(fetched);
            statement.setString(1, persistenceId);
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) visitor.visit(row);
            }
        } catch (SQLException e) {
            throw failure("read what " + persistenceId + " has", e);
        }
        visitor.end();
    }

    private static InspectionFailure failure(String what, SQLException e) {
        return new InspectionFailure("cannot " + what + ": " + e.getMessage(), e);
    }

    /** Scans journal rows in order. {@code newest} is the last row that a snapshot covers. */
    private final class EventScan implements RowVisitor {
        private final long newest;
        private final Consumer<JournalFinding> consumer;
        private long last;

        EventScan(long newest, Consumer<JournalFinding> consumer) {
            this.newest = newest;
            this.consumer = consumer;
        }

        @Override
        public void visit(ResultSet row) throws SQLException {
            long number = row.getLong(1);
            missingUpTo(number);
            last = number;
            consumer.accept(finding(row));
        }

        private void missingUpTo(long number) {
            if (number <= last + 1) return;
            boolean covered = last == 0 && number - 1 <= newest;
            consumer.accept(
                    covered
                            ? new JournalFinding.Removed(1, number - 1)
                            : new JournalFinding.Gap(last + 1, number - 1));
        }

        private JournalFinding finding(ResultSet row) throws SQLException {
            byte[] payload = row.getBytes(7);
            JournalFinding.Row found =
                    new JournalFinding.Row(
                            row.getLong(1),
                            row.getString(6),
                            payload.length,
                            row.getString(3),
                            Instant.ofEpochMilli(row.getLong(4)));
            if (row.getBoolean(2)) return new JournalFinding.Marked(found);
            try {
                Object value = decoded(row.getInt(5), found.manifest(), payload);
                if (value instanceof Event event) {
                    return new JournalFinding.ReadableRow(found, event);
                }
                return new JournalFinding.Unreadable(found, "it is not an event");
            } catch (CorruptRecord e) {
                return new JournalFinding.Unreadable(found, e.getMessage());
            }
        }

        /** Deletion always keeps the highest row, so a journal must reach the snapshot. */
        @Override
        public void end() {
            if (last < newest) consumer.accept(new JournalFinding.Gap(last + 1, newest));
        }
    }
}
