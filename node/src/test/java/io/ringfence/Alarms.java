package io.ringfence;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.EventSourced;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/** A state machine with timers and outboxes. Its state counts the events by their first letter. */
public final class Alarms
        implements EventSourced<Alarms.Counts, Alarms.Command, String, Alarms.Counts> {
    public sealed interface Command {}

    /** Schedules that many timers, whose keys start with the prefix. */
    public record Schedule(String prefix, int count, long atMillis) implements Command {}

    public record Publish(String outbox, List<String> events) implements Command {}

    public record Note(String event) implements Command {}

    public record Read() implements Command {}

    public record Counts(PMap<String, Long> byLetter) {
        public long of(String letter) {
            return byLetter.getOrDefault(letter, 0L);
        }
    }

    /** While it is set, the timers and the notes that start with "x" throw. */
    public volatile boolean broken;

    /** The times at which this node has fired timers. */
    public final Queue<Long> firedAtMillis = new ConcurrentLinkedQueue<>();

    public static Publish publish(String outbox, String... events) {
        return new Publish(outbox, List.of(events));
    }

    @Override
    public Counts empty() {
        return new Counts(TreePMap.empty());
    }

    @Override
    public Decision<String, Counts> decide(Counts state, Context context, Command command) {
        if (command instanceof Publish c) {
            return Decision.publish(c.outbox()).persistAll(c.events(), state);
        }
        if (command instanceof Note c) return Decision.persist(checked(c.event()), state);
        if (!(command instanceof Schedule c)) return Decision.reply(state);
        Effects timers = Effects.NONE;
        for (int i = 0; i < c.count(); i++) {
            timers = timers.schedule(c.prefix() + i, Instant.ofEpochMilli(c.atMillis()));
        }
        return timers.reply(state);
    }

    @Override
    public Decision<String, Counts> onTimer(Counts state, Context context, String key) {
        String event = checked(key);
        firedAtMillis.add(context.timeMillis());
        return Decision.persist(event, null);
    }

    private String checked(String event) {
        if (broken && event.startsWith("x")) throw new IllegalStateException("broken for " + event);
        return event;
    }

    @Override
    public Counts apply(Counts state, String event) {
        String letter = event.substring(0, 1);
        return new Counts(state.byLetter().plus(letter, state.of(letter) + 1));
    }
}
