package io.ringfence.http.internal.server;

import io.ringfence.protocol.ServingState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The recent history of this node's serving state. Thread-safe. */
public final class ServingLog {
    private static final int KEPT_MAX = 50;

    /** A state, and when it began by {@link System#nanoTime}. */
    public record Change(ServingState state, long atNanos) {}

    private final Deque<Change> changes = new ArrayDeque<>();

    /** Records the state, unless it is unchanged. */
    public synchronized void note(ServingState state) {
        if (!changes.isEmpty() && changes.getLast().state().equals(state)) return;
        changes.addLast(new Change(state, System.nanoTime()));
        if (changes.size() > KEPT_MAX) changes.removeFirst();
    }

    /** The last changes, oldest first. */
    public synchronized List<Change> changes() {
        return new ArrayList<>(changes);
    }
}
