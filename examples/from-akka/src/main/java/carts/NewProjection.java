package carts;

import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** The consumer that continues the read model where {@link OldProjection} ends. */
final class NewProjection {
    private static final String PENDING =
            """
            SELECT ordering FROM event_tag JOIN event_journal ON ordering = event_id
            WHERE tag = ? AND writer NOT LIKE 'ringfence/%' AND event_id > coalesce((
              SELECT current_offset::bigint FROM akka_projection_offset_store
              WHERE projection_name = ? AND projection_key = ?), 0)
            LIMIT 1
            """;

    private NewProjection() {}

    static EntityOutbox<Cart.Event> consumer(DataSource database) {
        return EntityOutbox.jdbcBatches(
                        "summaries", Cart.Event.class, database, NewProjection::write)
                .fromNow();
    }

    private static void write(Connection sql, List<Published<Cart.Event>> batch)
            throws SQLException {
        awaitOldProjection(sql);
        for (var next : batch) Summaries.apply(sql, next.entityKey(), next.event());
    }

    /**
     * A cart's old events come first. Waiting for them here keeps their lag out of the pause.
     * Delete this method together with the old service.
     */
    private static void awaitOldProjection(Connection sql) throws SQLException {
        for (String tag : OldCart.TAGS) {
            while (!Sql.column(sql, PENDING, tag, OldProjection.NAME, tag).isEmpty()) {
                Sql.column(sql, "SELECT pg_sleep(0.1)");
            }
        }
    }
}
