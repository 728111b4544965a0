package io.ringfence.protocol.internal.replica;

import java.util.ArrayList;
import java.util.List;

/**
 * The events to persist, and then the actions to carry out in order. A crash in between loses the
 * actions, which never run before the events are durable.
 */
public record ReplicaDecision(List<Event> events, List<Action> actions) {
    public static final ReplicaDecision NOTHING = new ReplicaDecision(List.of(), List.of());

    public ReplicaDecision {
        events = List.copyOf(events);
        actions = List.copyOf(actions);
    }

    public static ReplicaDecision act(Action... actions) {
        return new ReplicaDecision(List.of(), List.of(actions));
    }

    /** This decision, with {@code first} prepended to its events. */
    public ReplicaDecision after(List<Event> first) {
        if (first.isEmpty()) return this;
        List<Event> all = new ArrayList<>(first);
        all.addAll(events);
        return new ReplicaDecision(all, actions);
    }

    /** This decision, with a report of the discarded entries as its first action. */
    ReplicaDecision reporting(Discarded entries) {
        List<Action> all = new ArrayList<>();
        all.add(new Action.ReportDiscarded(entries));
        all.addAll(actions);
        return new ReplicaDecision(events, all);
    }
}
