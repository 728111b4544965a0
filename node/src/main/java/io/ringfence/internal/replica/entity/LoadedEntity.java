package io.ringfence.internal.replica.entity;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Kinds;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.EntityEvent.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One entity during one query, or one decision, which it translates into a decision of the whole
 * partition.
 */
final class LoadedEntity<S, C, E, R> implements AutoCloseable {
    private final Kinds kinds;
    private final Kind<S, C, E, R> kind;
    private final String id;
    private final EntityWrite write;
    private final boolean logsAllEvents;

    private final DecodedState<S> decoded;

    /** The stored state, and then the state after the decision's events. */
    private S state;

    /** In which the new state is stored. */
    private final int revision;

    LoadedEntity(
            Kinds kinds,
            Kind<S, C, E, R> kind,
            EntityWrite write,
            DecodedState<S> decoded,
            boolean logsAllEvents,
            int revision) {
        this.revision = revision;
        this.logsAllEvents = logsAllEvents;
        this.kinds = kinds;
        this.kind = kind;
        this.id = write.id();
        this.write = write;
        this.decoded = decoded;
        this.state = decoded.value();
    }

    Decision<EntityEvent, EntityReply> decide(Context context, Object command) {
        Decision<E, R> decision = kind.entity().decide(state, context, kind.command(command));
        List<EntityEvent> events = written(requireNonNull(decision, "decide returned null"), 0);
        if (decision.reply() == null && !decision.effects().equals(Effects.NONE)) decoded.touch();
        return outgoing(decision).persistAll(events, reply(decision.replyFrom(state)));
    }

    /** Rejects a decision that would write, before it applies or encodes anything. */
    EntityReply.Reply query(Context context, Object query) {
        Decision<E, R> decision = kind.entity().decide(state, context, kind.command(query));
        requireNonNull(decision, "decide returned null");
        if (decision.events().isEmpty() && decision.effects().isEmpty()) {
            return reply(decision.replyFrom(state));
        }
        throw new IllegalArgumentException(
                "the decision on %s has events or effects, so it is not a query: submit it"
                        .formatted(ValueText.typeOf(query)));
    }

    EntityReply queryIfExists(Context context, Object query) {
        if (write.stored().state().length == 0) {
            return new EntityReply.State(id, Frames.NONE, false);
        }
        EntityReply.Reply reply = query(context, query);
        if (reply.value() != null) return reply;
        throw new IllegalArgumentException(
                "the reply is null, which an Optional cannot hold: reply with a value, or use"
                        + " find");
    }

    Decision<EntityEvent, EntityReply> onTimer(Context context, String name) {
        Decision<E, R> decision = kind.entity().onTimer(state, context, EntityIds.key(id), name);
        write.fired(name);
        // As for timers in the heap, so that those which are due at one time come to an end.
        List<EntityEvent> events =
                written(
                        requireNonNull(decision, "onTimer returned null"),
                        context.timeMillis() + 1);
        return outgoing(decision).persistAll(events, reply(null));
    }

    private EntityReply.Reply reply(R value) {
        EntityReply.Reply reply = new EntityReply.Reply(kind.name(), value);
        return decoded.mayShare(value) ? copy(reply, () -> kind.detached(value)) : reply;
    }

    private Object message(Object command) {
        if (!decoded.mayShare(command)) return command;
        Codec<Object, EntityReply> json = kinds.codec();
        return copy(command, () -> json.decodeCommand(json.encodeCommand(command)));
    }

    /** Replies and messages are encoded later, when another thread may have the cached state. */
    private static <T> T copy(T value, Supplier<T> readBack) {
        try {
            return readBack.get();
        } catch (IllegalArgumentException e) {
            // The later encoding fails in the same way, and reports it.
            return value;
        }
    }

    /** Applies the decision to the state and the timers. */
    private List<EntityEvent> written(Decision<E, R> decision, long earliestMillis) {
        Effects own = decision.effects();
        if (own.isEmpty()) return events(decision, Write.PUT);
        if (own.deletesEntity()) {
            if (own.timers().values().stream().anyMatch(Optional::isPresent)) {
                throw new IllegalArgumentException(
                        "a decision that deletes its entity cannot schedule a timer");
            }
            write.cancelAll();
            List<EntityEvent> events = events(decision, Write.DELETE);
            decoded.forget();
            return events;
        }
        own.timers()
                .forEach(
                        (name, time) ->
                                time.ifPresentOrElse(
                                        at -> write.schedule(name, at, earliestMillis),
                                        () -> write.cancel(name)));
        return events(decision, Write.PUT);
    }

    /**
     * The timers in the heap, the messages and the outboxes. An outbox gets only the user's events.
     */
    private Effects outgoing(Decision<?, ?> decision) {
        if (decision.effects().isEmpty()) return Effects.NONE;
        Effects effects = write.effects();
        for (Object each : decision.effects().messages()) effects = effects.send(message(each));
        if (decision.events().isEmpty()) return effects;
        for (String outbox : decision.effects().outboxes()) effects = effects.publish(outbox);
        return effects;
    }

    private List<EntityEvent> events(Decision<E, R> decision, Write result) {
        if (decision.events().isEmpty()) return withoutEvents(result);
        boolean logged = logsAllEvents || !decision.effects().outboxes().isEmpty();
        List<EntityEvent> events = new ArrayList<>(1);
        byte[] last = Frames.NONE;
        S after = state;
        for (E own : decision.events()) {
            if (last.length > 0) events.add(write.earlier(last));
            write.countEvent();
            Kind.Written<E> event = kind.writeEvent(own);
            after = requireNonNull(kind.entity().apply(after, event.read()), "apply returned null");
            if (logged) last = event.json();
        }
        byte[] replaced = result == Write.DELETE ? Frames.NONE : write.stored().state();
        DecodedState.Encoded encoded = decoded.write(after, revision, replaced);
        events.add(write.event(last, result, encoded.bytes(), encoded.copies()));
        state = after;
        return events;
    }

    private List<EntityEvent> withoutEvents(Write result) {
        byte[] unchanged = write.stored().state();
        if (result == Write.DELETE && unchanged.length > 0) {
            return List.of(write.event(Frames.NONE, result, Frames.NONE));
        }
        return write.changesTimers()
                ? List.of(write.event(Frames.NONE, Write.TIMERS, unchanged))
                : List.of();
    }

    @Override
    public void close() {
        decoded.close();
    }
}
