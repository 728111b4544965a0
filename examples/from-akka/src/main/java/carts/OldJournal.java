package carts;

import akka.persistence.typed.PersistenceId;
import akka.serialization.Serialization;
import io.ringfence.entity.ImportedEntity;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the carts from the tables of the journal plugin, without starting their actors. */
record OldJournal(Connection sql, Serialization serialization) {
    private static final String WRITERS =
            """
            SELECT virtualtransaction FROM pg_locks JOIN pg_database d ON database = d.oid
            WHERE datname = current_database() AND relation = 'event_journal'::regclass
              AND mode = 'RowExclusiveLock'
            """;

    private static final String CHANGED =
            """
            SELECT DISTINCT persistence_id FROM event_journal
            WHERE ordering > ? AND ordering <= ? AND persistence_id LIKE 'Cart|%'
            """;

    /** One statement, so that the snapshots and the events are of the same moment. */
    private static final String LATEST_SNAPSHOTS_AND_LATER_EVENTS =
            """
            SELECT id, item.* FROM unnest(?) id
            LEFT JOIN LATERAL (
              SELECT * FROM snapshot WHERE persistence_id = id ORDER BY sequence_number DESC LIMIT 1
            ) s ON true, LATERAL (
              SELECT s.sequence_number, snapshot_ser_id, snapshot_ser_manifest, snapshot_payload,
                false AS deleted
              WHERE s.sequence_number IS NOT NULL
              UNION ALL
              SELECT sequence_number, event_ser_id, event_ser_manifest, event_payload, deleted
              FROM event_journal
              WHERE persistence_id = id AND sequence_number > coalesce(s.sequence_number, 0)
            ) item ORDER BY item.sequence_number
            """;

    /**
     * An {@code ordering} up to which no further event can appear. The highest one alone would not
     * do: a transaction that has taken a lower number may commit later.
     */
    long settledOrdering() throws SQLException, InterruptedException {
        long highest = Sql.number(sql, "SELECT coalesce(max(ordering), 0) FROM event_journal");
        awaitWritesInFlight();
        return highest;
    }

    /** An insert locks the table before it takes its number, and before the fence checks it. */
    void awaitWritesInFlight() throws SQLException, InterruptedException {
        List<String> open = Sql.column(sql, WRITERS);
        Wait.until(
                "the journal's open transactions have ended",
                () -> {
                    open.retainAll(Sql.column(sql, WRITERS));
                    return open.isEmpty();
                });
    }

    /** The persistence ids that have events in that range of {@code ordering}. */
    List<String> changed(long after, long upTo) throws SQLException {
        return Sql.column(sql, CHANGED, after, upTo);
    }

    /** Recovers the carts as their actors would, with the same event handler. */
    List<ImportedEntity<Cart>> recover(List<String> persistenceIds) throws SQLException {
        Map<String, ImportedEntity<Cart>> carts = new HashMap<>();
        try (PreparedStatement query = sql.prepareStatement(LATEST_SNAPSHOTS_AND_LATER_EVENTS)) {
            query.setObject(1, persistenceIds.toArray(String[]::new));
            ResultSet row = query.executeQuery();
            while (row.next()) {
                String key = PersistenceId.extractEntityId(row.getString(1));
                var before = carts.getOrDefault(key, ImportedEntity.of(key, Cart.EMPTY));
                if (row.getBoolean("deleted")) {
                    // The plugin keeps the last deleted event only for its sequence number.
                    carts.put(key, before.withSequence(row.getLong(2)));
                    continue;
                }
                Object stored =
                        serialization
                                .deserialize(row.getBytes(5), row.getInt(3), row.getString(4))
                                .get();
                carts.put(key, next(before, row.getLong(2), stored));
            }
        }
        return List.copyOf(carts.values());
    }

    /** If your entity has an event adapter or a snapshot adapter, call it here. */
    private static ImportedEntity<Cart> next(
            ImportedEntity<Cart> cart, long sequence, Object stored) {
        if (stored instanceof Cart snapshot) {
            return ImportedEntity.of(cart.key(), snapshot).withSequence(sequence);
        }
        if (sequence != cart.sequence() + 1) {
            throw new IllegalStateException(
                    "the journal lacks event %d of %s".formatted(cart.sequence() + 1, cart.key()));
        }
        Cart after = cart.state().apply((Cart.Event) stored);
        return ImportedEntity.of(cart.key(), after).withSequence(sequence);
    }
}
