package io.ringfence.internal.replica.delivery;

import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Kinds;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.outbox.internal.EntityHandler;
import io.ringfence.outbox.internal.EntityHandler.Source;
import io.ringfence.outbox.internal.SqlTarget;
import io.ringfence.protocol.internal.effects.Subscription;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Turns the handler of an entity's events into an outbox of the events that the group stores. */
public final class EntityOutboxes {
    private EntityOutboxes() {}

    /**
     * @throws IllegalArgumentException unless one of the kinds has events of the handler's type
     */
    public static <E> Outbox<EntityEvent, Object> of(
            EntityOutbox<E> outbox, EntityMachine machine) {
        EntityHandler<E> given = Internals.of(outbox);
        Selection<E> events = Selection.of(given.type(), given.source(), machine.kinds());
        if (events.publishers().isEmpty()) {
            throw new IllegalArgumentException(
                    ("the outbox %s takes %s, which is not an event of the kinds %s: name the class"
                                    + " of an event, or its sealed parent")
                            .formatted(outbox.name(), given.type().getName(), machine.kinds()));
        }
        if (given.action() instanceof EntityHandler.Writing<E> sql) {
            return Outbox.jdbcBatches(
                    outbox.name(), sql.target(), new Writes<>(events, sql.handler()));
        }
        if (given.action() instanceof EntityHandler.Batching<E> batching) {
            return Outbox.batches(outbox.name(), new Batches<>(events, batching.handler()));
        }
        EntityHandler.Calling<E> calling = (EntityHandler.Calling<E>) given.action();
        return Outbox.each(outbox.name(), new Calls<>(events, calling.policy(), calling.handler()));
    }

    /** Present if the outbox is a result of {@link #of} that gets all events of its type. */
    public static Optional<Subscription> subscription(Outbox<?, ?> outbox) {
        return selection(outbox)
                .filter(events -> events.source() != Source.PUBLISHED)
                .map(
                        events ->
                                Subscription.toEvents(
                                        outbox.name(),
                                        events.publishers().stream().map(Kind::name).toList(),
                                        events.source() == Source.FROM_OLDEST));
    }

    /** Whether the handler takes an event. The predicate throws if it cannot decode the event. */
    static <E> Predicate<E> taking(Outbox<E, ?> outbox) {
        Optional<Selection<?>> events = selection(outbox);
        return stored -> events.isEmpty() || events.get().event((EntityEvent) stored).isPresent();
    }

    private static Optional<Selection<?>> selection(Outbox<?, ?> outbox) {
        Object handler =
                outbox instanceof Outbox.Each<?, ?> each
                        ? each.handler()
                        : ((Outbox.Batches<?, ?>) outbox).handler();
        if (handler instanceof SqlTarget<?> target) handler = target.handler();
        return handler instanceof Selecting own ? Optional.of(own.events()) : Optional.empty();
    }

    /**
     * Makes a result of {@link #of} decode with one replica's state machine, which knows the stored
     * defaults (ADR 0073). Returns any other handler as it is.
     */
    @SuppressWarnings("unchecked") // the copy of a handler has the same types
    public static <E, C> Outbox<E, C> bound(Outbox<E, C> outbox, StateMachine<?, C, ?> replica) {
        Optional<Kinds> kinds = EntityMachine.in(replica).map(EntityMachine::kinds);
        if (outbox instanceof Outbox.Each<?, ?> each && each.handler() instanceof Calls<?> calls) {
            return (Outbox<E, C>) Outbox.each(outbox.name(), calls.with(kinds.orElseThrow()));
        }
        if (outbox instanceof Outbox.Batches<?, ?> batches
                && batches.handler() instanceof SqlTarget<?> target
                && target.handler() instanceof Writes<?> writes) {
            return (Outbox<E, C>)
                    Outbox.batches(outbox.name(), target.with(writes.with(kinds.orElseThrow())));
        }
        if (outbox instanceof Outbox.Batches<?, ?> batches
                && batches.handler() instanceof Batches<?> own) {
            return (Outbox<E, C>) Outbox.batches(outbox.name(), own.with(kinds.orElseThrow()));
        }
        return outbox;
    }

    private interface Selecting {
        Selection<?> events();
    }

    /** Finds the events of one type. It decodes only those of the kinds that have that type. */
    private record Selection<E>(
            Class<E> type, Source source, Kinds kinds, List<Kind<?, ?, ?, ?>> publishers) {
        static <E> Selection<E> of(Class<E> type, Source source, Kinds kinds) {
            return new Selection<>(
                    type,
                    source,
                    kinds,
                    kinds.all().stream()
                            .filter(
                                    kind ->
                                            includes(
                                                    kind.types().classOf(ReleaseTypes.EVENTS),
                                                    type))
                            .toList());
        }

        Selection<E> with(Kinds others) {
            return of(type, source, others);
        }

        private static boolean includes(Class<?> events, Class<?> type) {
            if (type.isAssignableFrom(events) || events.isAssignableFrom(type)) return true;
            return events.isSealed()
                    && Stream.of(events.getPermittedSubclasses())
                            .anyMatch(each -> includes(each, type));
        }

        Optional<E> event(EntityEvent stored) {
            Kind<?, ?, ?, ?> kind = kinds.ofId(stored.id());
            // The later release may have given any kind that type.
            if (!publishers.contains(kind) && !kind.isRolledBack()) return Optional.empty();
            try {
                return Optional.of(kind.event(stored.event()))
                        .filter(type::isInstance)
                        .map(type::cast);
            } catch (AwaitsUpgrade e) {
                throw e.in(stored.id());
            }
        }

        Optional<Published<E>> published(Published<EntityEvent> p) {
            return event(p.event())
                    .map(
                            own ->
                                    new Published<>(
                                            p.id(),
                                            p.position(),
                                            p.time(),
                                            own,
                                            p.origin(),
                                            p.metadata(),
                                            EntityIds.key(p.event().id()),
                                            p.event().sequence()));
        }

        List<Published<E>> published(List<Published<EntityEvent>> batch) {
            List<Published<E>> own = new ArrayList<>(batch.size());
            for (Published<EntityEvent> each : batch) published(each).ifPresent(own::add);
            return own;
        }
    }

    private record Calls<E>(
            Selection<E> events,
            Optional<DeliveryPolicy<? super E>> given,
            EntityOutbox.Handler<E> handler)
            implements Outbox.Handler<EntityEvent, Object>, Selecting {
        Calls<E> with(Kinds kinds) {
            return new Calls<>(events.with(kinds), given, handler);
        }

        @Override
        public Optional<Object> handle(Published<EntityEvent> next) throws Exception {
            Optional<Published<E>> own = events.published(next);
            if (own.isEmpty()) return Optional.empty();
            Optional<?> command = handler.handle(own.get().entityKey(), own.get());
            return Objects.requireNonNull(command, "the handler returned null")
                    .map(Object.class::cast);
        }

        @Override
        public Optional<DeliveryPolicy<? super EntityEvent>> policy() {
            return given.map(this::forStored);
        }

        @SuppressWarnings("unchecked") // only the key function, which is replaced, takes events
        private DeliveryPolicy<EntityEvent> forStored(DeliveryPolicy<? super E> policy) {
            return ((DeliveryPolicy<Object>) policy)
                    .withConcurrency(policy.concurrency(), stored -> keyOf(stored, policy));
        }

        /** An event that the handler does not take gets a key of its own, so it never waits. */
        private Object keyOf(EntityEvent stored, DeliveryPolicy<? super E> policy) {
            boolean byEntity = Internals.of(policy).byEntity();
            try {
                Optional<E> event = events.event(stored);
                if (event.isEmpty()) return new Object();
                return byEntity ? stored.id() : policy.keyOf(event.get());
            } catch (AwaitsUpgrade e) {
                if (byEntity) return stored.id();
                throw e;
            }
        }
    }

    private record Batches<E>(Selection<E> events, EntityOutbox.BatchHandler<E> handler)
            implements Outbox.BatchHandler<EntityEvent>, Selecting {
        Batches<E> with(Kinds kinds) {
            return new Batches<>(events.with(kinds), handler);
        }

        @Override
        public void handle(String group, List<Published<EntityEvent>> batch) throws Exception {
            List<Published<E>> own = events.published(batch);
            if (!own.isEmpty()) handler.handle(own);
        }
    }

    private record Writes<E>(Selection<E> events, Outbox.SqlBatchHandler<E> handler)
            implements Outbox.SqlBatchHandler<EntityEvent>, Selecting {
        Writes<E> with(Kinds kinds) {
            return new Writes<>(events.with(kinds), handler);
        }

        @Override
        public void handle(Connection sql, List<Published<EntityEvent>> batch) throws SQLException {
            List<Published<E>> own = events.published(batch);
            if (!own.isEmpty()) handler.handle(sql, own);
        }
    }
}
