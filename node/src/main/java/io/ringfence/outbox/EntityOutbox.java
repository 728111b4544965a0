package io.ringfence.outbox;

import io.ringfence.api.Effects;
import io.ringfence.api.internal.Facade;
import io.ringfence.outbox.internal.EntityHandler;
import io.ringfence.outbox.internal.EntityHandler.Source;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The handler of an outbox in a group of entities. It takes the events of one type, with the key of
 * their entity, and has the guarantees of an {@link Outbox}. Other events in its outbox are
 * acknowledged without a call. After a rollback, an event with a name of the later release waits
 * for that release. Each partition calls it on a thread of its own. Immutable.
 *
 * <p>It gets the events that decisions publish to it. With {@link #fromNow} or {@link #fromOldest}
 * it is a consumer, which gets all events of its type.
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
         * @return a command for any kind of the group, which is decided once. It travels as a
         *     message if its key belongs to another partition, or if it has to be held
         */
        @SuppressWarnings("ExtendsObject") // Kotlin infers Optional.empty() from the bound
        Optional<? extends Object> handle(String key, Published<E> next) throws Exception;
    }

    /** Handles several events at a time, of any entities. The list is never empty. */
    @FunctionalInterface
    public interface BatchHandler<E> {
        void handle(List<Published<E>> batch) throws Exception;
    }

    /** Like {@link Outbox.SqlHandler}, with the key of the entity. */
    @FunctionalInterface
    public interface SqlHandler<E> {
        void handle(Connection sql, String key, Published<E> next) throws SQLException;
    }

    private final String name;
    private final EntityHandler<E> handler;

    private EntityOutbox(
            String name, Class<E> type, Source source, EntityHandler.Action<E> action) {
        Effects.checkedOutbox(name);
        this.name = name;
        this.handler = new EntityHandler<>(Objects.requireNonNull(type, "type"), source, action);
    }

    /** One call at a time in each partition, in the order of its log, without dead letters. */
    public static <E> EntityOutbox<E> each(String name, Class<E> type, Handler<E> handler) {
        Objects.requireNonNull(handler, "handler");
        return new EntityOutbox<>(
                name,
                type,
                Source.PUBLISHED,
                new EntityHandler.Calling<>(Optional.empty(), handler));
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
                name,
                type,
                Source.PUBLISHED,
                new EntityHandler.Calling<>(Optional.of(policy), handler));
    }

    /** For message brokers: up to 4,096 events at a time, and one at a time after a failure. */
    public static <E> EntityOutbox<E> batches(String name, Class<E> type, BatchHandler<E> handler) {
        Objects.requireNonNull(handler, "handler");
        return new EntityOutbox<>(
                name, type, Source.PUBLISHED, new EntityHandler.Batching<>(handler));
    }

    /**
     * For a read model in PostgreSQL, which gets each event exactly once: see {@link Outbox#jdbc}.
     */
    public static <E> EntityOutbox<E> jdbc(
            String name, Class<E> type, DataSource target, SqlHandler<E> handler) {
        Objects.requireNonNull(handler, "handler");
        return jdbcBatches(
                name,
                type,
                target,
                (sql, batch) -> {
                    for (Published<E> each : batch) handler.handle(sql, each.entityKey(), each);
                });
    }

    /**
     * Like {@link #jdbc}, for a handler that saves round trips with {@code executeBatch}. The list
     * is never empty.
     */
    public static <E> EntityOutbox<E> jdbcBatches(
            String name, Class<E> type, DataSource target, Outbox.SqlBatchHandler<E> handler) {
        Objects.requireNonNull(target, "target");
        Objects.requireNonNull(handler, "handler");
        return new EntityOutbox<>(
                name, type, Source.PUBLISHED, new EntityHandler.Writing<>(target, handler));
    }

    /**
     * A consumer, which gets all events of its type, whether or not a decision publishes them. It
     * starts in a partition when a node that has it first leads there. From then on its events wait
     * for it on disk, until an operator removes it.
     */
    public EntityOutbox<E> fromNow() {
        return new EntityOutbox<>(name, handler.type(), Source.FROM_NOW, handler.action());
    }

    /**
     * Like {@link #fromNow}, but a new consumer starts at the oldest event that its kinds have
     * kept: see {@link io.ringfence.entity.Entity#retention}.
     */
    public EntityOutbox<E> fromOldest() {
        return new EntityOutbox<>(name, handler.type(), Source.FROM_OLDEST, handler.action());
    }

    /** The name that decisions publish to, and that the status shows. */
    public String name() {
        return name;
    }

    @Override
    protected EntityHandler<E> internals() {
        return handler;
    }
}
