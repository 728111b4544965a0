package io.ringfence.internal.partition;

import io.ringfence.api.internal.client.Deadline;
import java.time.Duration;

/** Pauses the delivery of all messages from this node, for a backup. Thread-safe. */
final class MessageGate {
    /** The backup may have died, or the table may have lost its majority. */
    static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    private long pause;
    private Deadline end = Deadline.after(Duration.ZERO);
    private int inFlight;

    /** See {@link Placement#pause}. */
    synchronized void follow(long now) {
        if (now != pause) end = Deadline.after(now == 0 ? Duration.ZERO : PAUSE_MAX);
        pause = now;
    }

    /** Whether the table still has a pause that this node no longer observes. */
    synchronized boolean isOverdue() {
        return pause != 0 && end.isOver();
    }

    /** Returns false during a pause. Otherwise the caller must {@link #leave}. */
    synchronized boolean enter() {
        if (!end.isOver()) return false;
        inFlight++;
        return true;
    }

    synchronized void leave() {
        inFlight--;
    }

    /** See {@link NodeReport#quietAt}. */
    synchronized long quietAt() {
        return inFlight == 0 && !end.isOver() ? pause : 0;
    }
}
