package io.ringfence.outbox;

import io.ringfence.api.Effects;
import io.ringfence.api.internal.Facade;
import io.ringfence.outbox.internal.EntityHandler;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The handler of an outbox in a group of entities. It takes the events of one type, with the key of
 * their entity, and has the guarantees of an {@link Outbox}. Other events in its outbox are
 * acknowledged without a call. After a rollback, an event with a name of the later release waits
 * for that release. Each partition calls it on a thread of its own. Immutable.
 *
 * <pre>{@code
 * setup.withOutbox(bank, EntityOutbox.each("mail", Transfer.Completed.class, (key, next) -> {
 *     mailer.send(key, next.event(), next.key());
 *     return Optional.empty();
 * }));
 * }</pre>
 *
 * @param <E> the class of an event, or a common parent of several
 */
public final class EntityOutbox<E> extends Facade<EntityHandler<E>> {
    /** Handles one event at a time. */
    @FunctionalInterface
    public interface Handler<E> {
        /**
         * @param key of the entity. The idempotency key is {@link Published#key}
         * @return a command for any kind of the group, which is decided once
         */
        @SuppressWarnings("ExtendsObject") // Kotlin infers Optional.empty() from the bound
        Optional<? extends Object> handle(String key, Published<E> next) throws Exception;
    }

    /** Like {@link Outbox.SqlHandler}, with the key of the entity. */
    @FunctionalInterface
    public interface SqlHandler<E> {
        void handle(Connection sql, String key, Published<E> next) throws SQLException;
    }

    private final String name;
    private final EntityHandler<E> handler;

    private EntityOutbox(String name, EntityHandler<E> handler) {
        Effects.checkedOutbox(name);
        Objects.requireNonNull(handler.type(), "type");
        this.name = name;
        this.handler = handler;
    }

    /** One call at a time in each partition, in the order of its log, without dead letters. */
    public static <E> EntityOutbox<E> each(String name, Class<E> type, Handler<E> handler) {
        Objects.requireNonNull(handler, "handler");
        return new EntityOutbox<>(
                name, new EntityHandler.Calling<>(type, Optional.empty(), handler));
    }

    /**
     * For receivers that are slow, or that may never accept an event. With {@link
     * DeliveryPolicy#withConcurrencyByEntity}, an event waits only for those of its own entity.
     */
    public static <E> EntityOutbox<E> each(
            String name, Class<E> type, DeliveryPolicy<? super E> policy, Handler<E> handler) {
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(handler, "handler");
        return new EntityOutbox<>(
                name, new EntityHandler.Calling<>(type, Optional.of(policy), handler));
    }

    /**
     * For a read model in PostgreSQL, which gets each event exactly once: see {@link Outbox#jdbc}.
     */
    public static <E> EntityOutbox<E> jdbc(
            String name, Class<E> type, DataSource target, SqlHandler<E> handler) {
        Objects.requireNonNull(target, "target");
        Objects.requireNonNull(handler, "handler");
        return new EntityOutbox<>(name, new EntityHandler.Writing<>(type, target, handler));
    }

    /** The name that decisions publish to. */
    public String name() {
        return name;
    }

    @Override
    protected EntityHandler<E> internals() {
        return handler;
    }
}
