package io.ringfence.internal.node.partition;

import io.ringfence.api.internal.client.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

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

    /** Starts a delivery, which is in flight until it completes or throws. Empty during a pause. */
    <T> Optional<CompletionStage<T>> pass(Supplier<CompletionStage<T>> delivery) {
        if (!enter()) return Optional.empty();
        try {
            return Optional.of(delivery.get().whenComplete((result, failure) -> leave()));
        } catch (Throwable e) { // Akka throws InterruptedException without declaring it
            leave();
            throw e;
        }
    }

    private synchronized boolean enter() {
        if (!end.isOver()) return false;
        inFlight++;
        return true;
    }

    private synchronized void leave() {
        inFlight--;
    }

    /** See {@link NodeReport#quietAt}. */
    synchronized long quietAt() {
        return inFlight == 0 && !end.isOver() ? pause : 0;
    }
}
