package carts;

import akka.actor.typed.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** The consumer that appends each new event to the old journal, as {@link OldCart} would have. */
final class WayBack {
    private static final String LAST =
            "SELECT coalesce(max(sequence_number), 0) FROM event_journal WHERE persistence_id = ?";

    private static final String APPEND =
            """
            WITH event AS (
              INSERT INTO event_journal (persistence_id, sequence_number, writer, write_timestamp,
                adapter_manifest, event_ser_id, event_ser_manifest, event_payload)
              VALUES (?, ?, ?, ?, '', ?, ?, ?) RETURNING ordering)
            INSERT INTO event_tag SELECT ordering, unnest(?) FROM event
            """;

    private WayBack() {}

    static EntityOutbox<Cart.Event> consumer(DataSource journal, Supplier<ActorSystem<?>> system) {
        return EntityOutbox.jdbc(
                        "journal",
                        Cart.Event.class,
                        journal,
                        (sql, cart, next) -> append(sql, next, system.get()))
                .fromNow();
    }

    private static void append(Connection sql, Published<Cart.Event> next, ActorSystem<?> system)
            throws SQLException {
        String id = OldCart.persistenceId(next.entityKey()).id();
        long last = Sql.number(sql, LAST, id);
        if (last != next.sequence() - 1) {
            throw new SQLException(
                    "event %d of %s does not follow the journal's event %d: was the cart imported?"
                            .formatted(next.sequence(), id, last));
        }
        Serialization serialization = SerializationExtension.get(system);
        Serializer serializer = serialization.findSerializerFor(next.event());
        Sql.update(
                sql,
                APPEND,
                id,
                next.sequence(),
                // Akka's replay filter discards the events of a writer that returns after another.
                "ringfence/" + next.key(),
                next.time().toEpochMilli(),
                serializer.identifier(),
                Serializers.manifestFor(serializer, next.event()),
                serialization.serialize(next.event()).get(),
                OldCart.tags(next.entityKey()).toArray(String[]::new));
    }

    /** Whether that row of the journal is from this consumer, and so in the read model already. */
    static boolean wrote(Connection sql, long ordering) throws SQLException {
        String query = "SELECT 1 FROM event_journal WHERE ordering = ? AND writer LIKE ?";
        return !Sql.column(sql, query, ordering, "ringfence/%").isEmpty();
    }
}
