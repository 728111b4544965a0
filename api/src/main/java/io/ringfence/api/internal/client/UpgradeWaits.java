package io.ringfence.api.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The commands of one session that wait for an upgrade. They were certainly not applied, so each is
 * sent again under a new number. With its old number it would block the session's window.
 * Thread-safe.
 */
final class UpgradeWaits {
    static final int WAITING_MAX = 1_024;

    /** An attempt gets at least twice this time, or its outcome would often be unknown. */
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final Callbacks callbacks;
    private final AtomicInteger waiting = new AtomicInteger();

    UpgradeWaits(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    /**
     * Completes with true when the command is to be sent again, and at once with false if it is
     * not. The pause grows with the number that wait, so that the retries do not load the leader.
     */
    CompletionStage<Boolean> pause(Deadline deadline) {
        int ahead = waiting.getAndIncrement();
        Duration pause = PAUSE.plusMillis(ahead);
        CompletableFuture<Boolean> again = new CompletableFuture<>();
        if (ahead < WAITING_MAX
                && deadline.left().compareTo(pause.plus(PAUSE.multipliedBy(2))) > 0) {
            callbacks.completeAfter(again, true, pause.toNanos());
        } else {
            again.complete(false);
        }
        return again.whenComplete((any, failure) -> waiting.decrementAndGet());
    }
}
