package io.ringfence.internal.replica.entity;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.EntityEvent.Write;
import io.ringfence.internal.replica.entity.store.EntityMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One entity during one decision, which it translates into a decision of the whole partition. */
final class LoadedEntity<S, C, E, R> {
    private final Kind<S, C, E, R> kind;
    private final String id;
    private final EntityWrite write;
    private final S state;
    private final boolean logsAllEvents;

    /** In which the new state is stored. */
    private final int revision;

    LoadedEntity(
            Kind<S, C, E, R> kind,
            String id,
            EntityMap entities,
            boolean logsAllEvents,
            int revision) {
        this.revision = revision;
        this.logsAllEvents = logsAllEvents;
        this.kind = kind;
        this.id = id;
        this.write = new EntityWrite(entities, id);
        this.state = kind.state(id, write.stored().state());
    }

    Decision<EntityEvent, EntityReply> decide(Context context, Object command) {
        Decision<E, R> decision = kind.entity().decide(state, context, kind.command(command));
        return translated(requireNonNull(decision, "decide returned null"), 0);
    }

    Decision<EntityEvent, EntityReply> onTimer(Context context, String name) {
        Decision<E, R> decision = kind.entity().onTimer(state, context, EntityIds.key(id), name);
        write.fired(name);
        // As for timers in the heap, so that those which are due at one time come to an end.
        return translated(
                requireNonNull(decision, "onTimer returned null"), context.timeMillis() + 1);
    }

    private Decision<EntityEvent, EntityReply> translated(
            Decision<E, R> decision, long earliestMillis) {
        EntityReply reply = new EntityReply.Reply(kind.name(), decision.reply());
        Effects own = decision.effects();
        if (own.isEmpty()) return new Decision<>(events(decision, Write.PUT), reply, Effects.NONE);
        if (own.deletesEntity()) {
            if (own.timers().values().stream().anyMatch(Optional::isPresent)) {
                throw new IllegalArgumentException(
                        "a decision that deletes its entity cannot schedule a timer");
            }
            write.cancelAll();
            return outgoing(decision).persistAll(events(decision, Write.DELETE), reply);
        }
        own.timers()
                .forEach(
                        (name, time) ->
                                time.ifPresentOrElse(
                                        at -> write.schedule(name, at, earliestMillis),
                                        () -> write.cancel(name)));
        return outgoing(decision).persistAll(events(decision, Write.PUT), reply);
    }

    /**
     * The timers in the heap, the messages and the outboxes. An outbox gets only the user's events.
     */
    private Effects outgoing(Decision<?, ?> decision) {
        Effects effects = write.effects();
        for (Object message : decision.effects().messages()) effects = effects.send(message);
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
            if (last.length > 0) events.add(new EntityEvent(id, last, Write.NONE, Frames.NONE));
            Kind.Written<E> event = kind.writeEvent(own);
            after = requireNonNull(kind.entity().apply(after, event.read()), "apply returned null");
            if (logged) last = event.json();
        }
        byte[] replaced = result == Write.DELETE ? Frames.NONE : write.stored().state();
        events.add(write.event(last, result, kind.states().write(id, after, revision, replaced)));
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
}
