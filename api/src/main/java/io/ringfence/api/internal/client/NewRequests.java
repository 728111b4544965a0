package io.ringfence.api.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Passes requests to the client's actor in batches. The requests that callbacks make leave together
 * once no outcome waits for its callback, because the first would otherwise take a round of
 * replication for itself (ADR 0033). Thread-safe.
 */
final class NewRequests {
    /** With more, the leader would be idle while the client works. */
    private static final int HELD_MAX = 256;

    /** Callbacks that take longer count as slow. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LongSupplier nanos;
    private List<ClientRequest> waiting = new ArrayList<>();
    private boolean woken;
    private long heldSinceNanos;

    NewRequests(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * @param wake makes the actor call {@link #take}
     */
    void add(ClientRequest request, Runnable wake) {
        Optional<CallbackQueue> caller = CallbackQueue.current();
        boolean held;
        synchronized (this) {
            waiting.add(request);
            held = caller.isPresent() && waiting.size() < HELD_MAX;
            if (woken || (held && waiting.size() > 1)) return;
            woken = !held;
            if (held) heldSinceNanos = nanos.getAsLong();
        }
        if (held) caller.get().executeLast(wake);
        else wake.run();
    }

    /** Leaves the requests of callbacks that are not slow, so that a tick divides no batch. */
    synchronized List<ClientRequest> takeUnlessHeld() {
        return woken || nanos.getAsLong() - heldSinceNanos >= SLOW_NANOS ? take() : List.of();
    }

    synchronized List<ClientRequest> take() {
        List<ClientRequest> all = waiting;
        waiting = new ArrayList<>();
        woken = false;
        return all;
    }
}
