package io.ringfence.entity.internal;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.entity.internal.EntityEvent.Write;
import io.ringfence.entity.internal.store.EntityMap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** One entity during one decision, which it translates into a decision of the whole partition. */
final class LoadedEntity<S, C, E, R> {
    private final Kind<S, C, E, R> kind;
    private final String id;
    private final StoredEntity stored;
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
        this.stored = StoredEntity.of(entities.get(id));
        this.state = kind.state(id, stored.state());
    }

    Decision<EntityEvent, EntityReply> decide(Context context, Object command) {
        Decision<E, R> decision = kind.entity().decide(state, context, kind.command(command));
        return translated(requireNonNull(decision, "decide returned null"), stored.timers());
    }

    Decision<EntityEvent, EntityReply> onTimer(Context context, String name) {
        Decision<E, R> decision = kind.entity().onTimer(state, context, EntityIds.key(id), name);
        List<String> waiting = stored.timers().stream().filter(each -> !each.equals(name)).toList();
        return translated(requireNonNull(decision, "onTimer returned null"), waiting);
    }

    private Decision<EntityEvent, EntityReply> translated(
            Decision<E, R> decision, List<String> waiting) {
        EntityReply reply = new EntityReply.Reply(kind.name(), decision.reply());
        Effects own = decision.effects();
        if (own.isEmpty()) {
            return new Decision<>(events(decision, Write.PUT, waiting), reply);
        }
        Effects effects = outgoing(decision);
        if (own.deletesEntity()) {
            if (own.timers().values().stream().anyMatch(Optional::isPresent)) {
                throw new IllegalArgumentException(
                        "a decision that deletes its entity cannot schedule a timer");
            }
            for (String name : waiting) effects = effects.cancel(EntityIds.timer(id, name));
            return effects.persistAll(events(decision, Write.DELETE, List.of()), reply);
        }
        SortedSet<String> timers = new TreeSet<>(waiting);
        for (Map.Entry<String, Optional<Instant>> timer : own.timers().entrySet()) {
            String key = EntityIds.timer(id, timer.getKey());
            if (timer.getValue().isPresent()) {
                timers.add(timer.getKey());
                effects = effects.schedule(key, timer.getValue().get());
            } else if (timers.remove(timer.getKey())) {
                effects = effects.cancel(key);
            }
        }
        return effects.persistAll(events(decision, Write.PUT, List.copyOf(timers)), reply);
    }

    /** The messages and the outboxes. An outbox gets only the user's events. */
    private static Effects outgoing(Decision<?, ?> decision) {
        Effects effects = Effects.NONE;
        for (Object message : decision.effects().messages()) effects = effects.send(message);
        if (decision.events().isEmpty()) return effects;
        for (String outbox : decision.effects().outboxes()) effects = effects.publish(outbox);
        return effects;
    }

    private List<EntityEvent> events(Decision<E, R> decision, Write write, List<String> timers) {
        if (decision.events().isEmpty()) return withoutEvents(write, timers);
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
        byte[] value = new StoredEntity(kind.states().write(id, after, revision), timers).value();
        events.add(new EntityEvent(id, last, write, value));
        return events;
    }

    private List<EntityEvent> withoutEvents(Write write, List<String> timers) {
        boolean deletesState = write == Write.DELETE && stored.state().length > 0;
        if (deletesState) return List.of(new EntityEvent(id, Frames.NONE, write, Frames.NONE));
        if (timers.equals(stored.timers())) return List.of();
        byte[] value = new StoredEntity(stored.state(), timers).value();
        return List.of(new EntityEvent(id, Frames.NONE, Write.TIMERS, value));
    }
}
