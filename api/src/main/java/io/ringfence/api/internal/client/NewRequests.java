package io.ringfence.api.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Passes requests to the client's actor in batches. The requests that the callbacks of one batch of
 * outcomes make leave together, because the first would otherwise take a round of replication for
 * itself (ADR 0033). Thread-safe.
 */
final class NewRequests {
    /** With more, the leader would be idle while the client works. */
    private static final int HELD_MAX = 256;

    private List<ClientRequest> waiting = new ArrayList<>();
    private boolean woken;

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
        }
        if (held) caller.get().execute(wake);
        else wake.run();
    }

    synchronized List<ClientRequest> take() {
        List<ClientRequest> all = waiting;
        waiting = new ArrayList<>();
        woken = false;
        return all;
    }
}
