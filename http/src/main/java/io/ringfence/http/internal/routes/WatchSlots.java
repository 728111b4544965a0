package io.ringfence.http.internal.routes;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of watches. A watch takes its slot as soon as its request arrives, because many
 * requests can arrive at once. Thread-safe.
 */
public final class WatchSlots {
    private final int max;
    private final AtomicInteger taken = new AtomicInteger();

    public WatchSlots(int max) {
        this.max = max;
    }

    int max() {
        return max;
    }

    /** Empty when all slots are taken. */
    Optional<Slot> take() {
        boolean free = taken.getAndUpdate(n -> n < max ? n + 1 : n) < max;
        return free ? Optional.of(new Slot()) : Optional.empty();
    }

    final class Slot {
        private final AtomicBoolean held = new AtomicBoolean(true);

        void free() {
            if (held.getAndSet(false)) taken.decrementAndGet();
        }
    }
}
