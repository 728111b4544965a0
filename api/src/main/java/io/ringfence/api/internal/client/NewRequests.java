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
    private List<ClientRequest> waiting = new ArrayList<>();
    private boolean woken;

    /**
     * @param wake makes the actor call {@link #take}
     */
    void add(ClientRequest request, Runnable wake) {
        Optional<CallbackQueue> caller = CallbackQueue.current();
        synchronized (this) {
            waiting.add(request);
            if (woken || (caller.isPresent() && waiting.size() > 1)) return;
            woken = caller.isEmpty();
        }
        if (caller.isPresent()) caller.get().execute(wake);
        else wake.run();
    }

    synchronized List<ClientRequest> take() {
        List<ClientRequest> all = waiting;
        waiting = new ArrayList<>();
        woken = false;
        return all;
    }
}
