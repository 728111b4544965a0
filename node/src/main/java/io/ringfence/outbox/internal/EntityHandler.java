package io.ringfence.outbox.internal;

import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Outbox;
import java.util.Optional;
import javax.sql.DataSource;

/** Which events an {@link EntityOutbox} gets, and what it does with them. */
public record EntityHandler<E>(Class<E> type, Source source, Action<E> action) {
    /** Which events of the type the handler gets. */
    public enum Source {
        PUBLISHED,
        FROM_NOW,
        FROM_OLDEST
    }

    public sealed interface Action<E> {}

    public record Calling<E>(
            Optional<DeliveryPolicy<? super E>> policy, EntityOutbox.Handler<E> handler)
            implements Action<E> {}

    public record Batching<E>(EntityOutbox.BatchHandler<E> handler) implements Action<E> {}

    public record Writing<E>(DataSource target, Outbox.SqlBatchHandler<E> handler)
            implements Action<E> {}
}
