package io.ringfence.persistence.snapshot;

import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.ReplicaId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds and deletes all that a node's database stores of a replica. Its methods block. */
public record ReplicaRows(Database database) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String STORED =
            """
            SELECT id FROM unnest(?) AS id
            WHERE EXISTS (SELECT FROM event_journal WHERE persistence_id = id)
               OR EXISTS (SELECT FROM snapshot WHERE persistence_id = id)
               OR EXISTS (SELECT FROM ringfence_chunk WHERE persistence_id = id)
            """;

    /** The recursion visits one index entry for each replica, instead of each row. */
    private static final String WITH_ENTRIES =
            """
            WITH RECURSIVE replica(id) AS (
                SELECT min(persistence_id) FROM event_journal
                UNION ALL
                SELECT (SELECT min(persistence_id) FROM event_journal WHERE persistence_id > id)
                FROM replica WHERE id IS NOT NULL)
            SELECT id FROM replica
            WHERE EXISTS (SELECT FROM event_journal
                          WHERE persistence_id = id AND event_ser_manifest LIKE '%:EntriesAppended')
               OR EXISTS (SELECT FROM ringfence_chunk WHERE persistence_id = id)
            UNION SELECT persistence_id FROM snapshot
            """;

    /** One statement, and so one transaction. A new claim fences the chunk store that is open. */
    private static final String DELETE =
            """
            WITH events AS (DELETE FROM event_journal WHERE persistence_id = ?),
                 checkpoints AS (DELETE FROM snapshot WHERE persistence_id = ?),
                 claim AS (UPDATE ringfence_chunk_claim SET claim = claim + 1
                           WHERE persistence_id = ?)
            DELETE FROM ringfence_chunk WHERE persistence_id = ? RETURNING file
            """;

    private static final int DELETE_PARAMETERS = 4;

    private static final String OLDER =
            """
            SELECT ((SELECT count(*) FROM event_journal
                     WHERE persistence_id = id AND sequence_number < event)
                  + (SELECT count(*) FROM snapshot
                     WHERE persistence_id = id AND sequence_number < event)
                  + (SELECT count(*) FROM ringfence_chunk
                     WHERE persistence_id = id AND log_index BETWEEN 1 AND entry - 1))::text
            FROM unnest(?, ?, ?) WITH ORDINALITY AS bound(id, event, entry, place) ORDER BY place
            """;

    /**
     * The number of a replica's first event, and the index of its first snapshot, that may stay.
     */
    public record Bound(String persistenceId, long event, long entry) {}

    /**
     * Those of the persistence ids that have any row.
     *
     * @throws ChunkFailure.Unavailable if the database does not respond
     */
    public Set<String> stored(List<String> persistenceIds) {
        try (Connection connection = database.connect(TIMEOUT);
                PreparedStatement query = connection.prepareStatement(STORED)) {
            query.setArray(1, connection.createArrayOf("varchar", persistenceIds.toArray()));
            return Set.copyOf(texts(query));
        } catch (SQLException e) {
            throw new ChunkFailure.Unavailable("looking for replicas: " + e.getMessage(), e);
        }
    }

    /**
     * The groups and partitions of which that replica has entries or a snapshot.
     *
     * @throws ChunkFailure.Unavailable if the database does not respond
     */
    public Set<String> groupsOf(ReplicaId replica) {
        try (Connection connection = database.connect(TIMEOUT);
                PreparedStatement query = connection.prepareStatement(WITH_ENTRIES)) {
            return texts(query).stream()
                    .flatMap(id -> Journal.groupOf(id, replica).stream())
                    .collect(Collectors.toUnmodifiableSet());
        } catch (SQLException e) {
            throw new ChunkFailure.Unavailable("looking for groups: " + e.getMessage(), e);
        }
    }

    /**
     * The number of rows before each bound, without the copies of segments, which have no index.
     *
     * @throws ChunkFailure.Unavailable if the database does not respond
     */
    public List<Long> before(List<Bound> bounds) {
        try (Connection connection = database.connect(TIMEOUT);
                PreparedStatement query = connection.prepareStatement(OLDER)) {
            Object[] ids = bounds.stream().map(Bound::persistenceId).toArray();
            Object[] events = bounds.stream().map(Bound::event).toArray();
            Object[] entries = bounds.stream().map(Bound::entry).toArray();
            query.setArray(1, connection.createArrayOf("varchar", ids));
            query.setArray(2, connection.createArrayOf("bigint", events));
            query.setArray(3, connection.createArrayOf("bigint", entries));
            return texts(query).stream().map(Long::valueOf).toList();
        } catch (SQLException e) {
            throw new ChunkFailure.Unavailable("counting old rows: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes the journal and the snapshots of a replica that has stopped.
     *
     * @param ownership if it is a session lock, a process that has lost the lock deletes nothing
     * @throws ChunkFailure.Unavailable if it is unknown whether the rows were deleted
     */
    public void delete(String persistenceId, Ownership ownership) {
        String doing = "deleting a replica";
        try (Connection connection = database.connect(TIMEOUT)) {
            connection.setAutoCommit(false);
            List<String> files = delete(connection, persistenceId);
            // The lock's own session must stay free, because every response waits for it.
            if (ownership instanceof ChunkConnections.LockSession lock) {
                lock.run(doing, ReplicaRows::ping);
            }
            connection.commit();
            new ChunkFiles(database.files()).remove(files);
        } catch (SQLException e) {
            throw new ChunkFailure.Unavailable(doing + ": " + e.getMessage(), e);
        }
    }

    private static boolean ping(Connection session) throws SQLException {
        try (Statement statement = session.createStatement()) {
            return statement.execute("SELECT 1");
        }
    }

    private static List<String> delete(Connection connection, String id) throws SQLException {
        try (PreparedStatement delete = connection.prepareStatement(DELETE)) {
            for (int i = 1; i <= DELETE_PARAMETERS; i++) delete.setString(i, id);
            return texts(delete);
        }
    }

    private static List<String> texts(PreparedStatement statement) throws SQLException {
        List<String> texts = new ArrayList<>();
        try (ResultSet row = statement.executeQuery()) {
            while (row.next()) Optional.ofNullable(row.getString(1)).ifPresent(texts::add);
        }
        return texts;
    }
}
