package io.ringfence.persistence.internal.snapshot;

import io.ringfence.fence.internal.Sql;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.ReplicaId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds and deletes all that a node's database stores of a replica. Its methods block. */
public record ReplicaRows(Database database) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String STORED =
            """
            SELECT id FROM unnest(?::text[]) AS id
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

    private static final String OLDER =
            """
            SELECT ((SELECT count(*) FROM event_journal
                     WHERE persistence_id = id AND sequence_number < event)
                  + (SELECT count(*) FROM snapshot
                     WHERE persistence_id = id AND sequence_number < event)
                  + (SELECT count(*) FROM ringfence_chunk
                     WHERE persistence_id = id AND log_index BETWEEN 1 AND entry - 1))
            FROM unnest(?::text[], ?::bigint[], ?::bigint[])
                WITH ORDINALITY AS bound(id, event, entry, place) ORDER BY place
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
        try (Connection connection = database.connect(TIMEOUT)) {
            Object ids = persistenceIds.toArray(String[]::new);
            return Set.copyOf(texts(connection, STORED, ids));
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
        try (Connection connection = database.connect(TIMEOUT)) {
            return texts(connection, WITH_ENTRIES).stream()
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
        try (Connection connection = database.connect(TIMEOUT)) {
            String[] ids = bounds.stream().map(Bound::persistenceId).toArray(String[]::new);
            long[] events = bounds.stream().mapToLong(Bound::event).toArray();
            long[] entries = bounds.stream().mapToLong(Bound::entry).toArray();
            return Sql.query(connection, row -> row.getLong(1), OLDER, ids, events, entries);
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
            Object[] ids = Collections.nCopies(4, persistenceId).toArray();
            List<String> files = texts(connection, DELETE, ids);
            // The lock's own session must stay free, because every response waits for it.
            ChunkConnections.LockSession.of(ownership)
                    .ifPresent(lock -> lock.run(doing, session -> Sql.finds(session, "SELECT 1")));
            connection.commit();
            new ChunkFiles(database.files()).remove(files);
        } catch (SQLException e) {
            throw new ChunkFailure.Unavailable(doing + ": " + e.getMessage(), e);
        }
    }

    /** The values of the first column that are not null. */
    private static List<String> texts(Connection connection, String query, Object... parameters)
            throws SQLException {
        return Sql.query(connection, row -> row.getString(1), query, parameters).stream()
                .filter(Objects::nonNull)
                .toList();
    }
}
