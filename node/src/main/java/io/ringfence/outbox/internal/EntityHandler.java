package io.ringfence.outbox.internal;

import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import java.util.Optional;
import javax.sql.DataSource;

/** What an {@link EntityOutbox} does with the events of its type. */
public sealed interface EntityHandler<E> {
    Class<E> type();

    record Calling<E>(
            Class<E> type,
            Optional<DeliveryPolicy<? super E>> policy,
            EntityOutbox.Handler<E> handler)
            implements EntityHandler<E> {}

    record Writing<E>(Class<E> type, DataSource target, EntityOutbox.SqlHandler<E> handler)
            implements EntityHandler<E> {}
}
