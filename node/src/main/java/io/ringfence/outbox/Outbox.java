package io.ringfence.outbox;

import io.ringfence.api.Effects;
import io.ringfence.outbox.internal.SqlTarget;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The handler of an outbox. A decision puts its events into an outbox with {@link
 * io.ringfence.api.Decision#publish}; they stay in the replicated state until the handler has
 * processed them.
 *
 * <p>The handler runs on the leader's node, on a thread of its own, and may block. The thread is
 * interrupted when the node stops leading. Each committed event is delivered at least once, and
 * first deliveries are in the order of the log. After an exception the same event is delivered
 * again, after a pause that grows from 100 ms to 30 s. A {@link DeliveryPolicy} changes that.
 *
 * <p>A call is abandoned when its event is skipped, when the epoch ends, and after {@code
 * ringfence.outbox.call-timeout}. If it ignores the interrupt, the next call runs beside it.
 *
 * @param <E> events
 * @param <C> commands
 */
public sealed interface Outbox<E, C> {
    /** The name that decisions publish to. */
    String name();

    /** Handles one event at a time. */
    @FunctionalInterface
    interface Handler<E, C> {
        /**
         * @return a command, which is decided once, in the entry that acknowledges the event. If
         *     the state machine rejects it, the event stays in the outbox
         */
        Optional<C> handle(Published<E> next) throws Exception;

        /** Empty for one call at a time, in the order of the log, without dead letters. */
        default Optional<DeliveryPolicy<? super E>> policy() {
            return Optional.empty();
        }
    }

    /** Handles several events at a time. */
    @FunctionalInterface
    interface BatchHandler<E> {
        /**
         * @param group the name of the group that published the events
         */
        void handle(String group, List<Published<E>> events) throws Exception;
    }

    /**
     * Writes one event to a database. It may use savepoints. If it commits, rolls back or closes
     * the connection, or returns from a failed transaction, the attempt fails and nothing is
     * written.
     */
    @FunctionalInterface
    interface SqlHandler<E> {
        void handle(Connection sql, Published<E> next) throws SQLException;
    }

    /** Like {@link SqlHandler}, for several events. */
    @FunctionalInterface
    interface SqlBatchHandler<E> {
        void handle(Connection sql, List<Published<E>> events) throws SQLException;
    }

    /** See {@link Outbox#each}. */
    record Each<E, C>(String name, Handler<E, C> handler) implements Outbox<E, C> {
        public Each {
            Effects.checkedOutbox(name);
            Objects.requireNonNull(handler, "handler");
        }
    }

    /** See {@link Outbox#batches}. */
    record Batches<E, C>(String name, BatchHandler<E> handler) implements Outbox<E, C> {
        public Batches {
            Effects.checkedOutbox(name);
            Objects.requireNonNull(handler, "handler");
        }
    }

    /** For calls to other services, whose results go back into the state machine. */
    static <E, C> Outbox<E, C> each(String name, Handler<E, C> handler) {
        return new Each<>(name, handler);
    }

    /**
     * For receivers that are slow, or that may never accept an event. With concurrent calls, the
     * handler must be thread-safe.
     */
    static <E, C> Outbox<E, C> each(
            String name, DeliveryPolicy<? super E> policy, Handler<E, C> handler) {
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(handler, "handler");
        return each(
                name,
                new Handler<E, C>() {
                    @Override
                    public Optional<C> handle(Published<E> next) throws Exception {
                        return handler.handle(next);
                    }

                    @Override
                    public Optional<DeliveryPolicy<? super E>> policy() {
                        return Optional.of(policy);
                    }
                });
    }

    /** For message brokers: up to 4,096 events at a time, and one at a time after a failure. */
    static <E, C> Outbox<E, C> batches(String name, BatchHandler<E> handler) {
        return new Batches<>(name, handler);
    }

    /**
     * For a read model in PostgreSQL: each event is written exactly once. A batch of events and its
     * position are written in one transaction. The position is a row of the table {@code
     * ringfence_outbox_position}, which is created if it is missing. If the position has gone back,
     * or another group wrote it, delivery stops until {@code GroupHandle.acceptPosition}.
     *
     * @param target preferably a pool; each batch takes one connection from it. All outboxes and
     *     tables together take at most half of the pool, and a single one takes one connection
     *     fewer, but at least one
     */
    static <E, C> Outbox<E, C> jdbc(String name, DataSource target, SqlHandler<E> handler) {
        Objects.requireNonNull(handler, "handler");
        return jdbcBatches(
                name,
                target,
                (sql, events) -> {
                    for (Published<E> each : events) handler.handle(sql, each);
                });
    }

    /** Like {@link #jdbc}, for a handler that saves round trips with {@code executeBatch}. */
    static <E, C> Outbox<E, C> jdbcBatches(
            String name, DataSource target, SqlBatchHandler<E> handler) {
        return batches(name, new SqlTarget<>(name, target, handler));
    }
}
