package io.ringfence.protocol.replica;

import java.util.ArrayList;
import java.util.List;

/**
 * The events to persist, and then the actions to carry out in order. A crash in between loses the
 * actions, which never run before the events are durable.
 */
public record Decision(List<Event> events, List<Action> actions) {
    public static final Decision NOTHING = new Decision(List.of(), List.of());

    public Decision {
        events = List.copyOf(events);
        actions = List.copyOf(actions);
    }

    public static Decision act(Action... actions) {
        return new Decision(List.of(), List.of(actions));
    }

    /** This decision, with {@code first} prepended to its events. */
    public Decision after(List<Event> first) {
        if (first.isEmpty()) return this;
        List<Event> all = new ArrayList<>(first);
        all.addAll(events);
        return new Decision(all, actions);
    }

    /** This decision, with a report of the discarded entries as its first action. */
    Decision reporting(Discarded entries) {
        List<Action> all = new ArrayList<>();
        all.add(new Action.ReportDiscarded(entries));
        all.addAll(actions);
        return new Decision(events, all);
    }
}
