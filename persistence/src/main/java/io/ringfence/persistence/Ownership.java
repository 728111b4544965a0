package io.ringfence.persistence;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Confirms that this process is still the only one that runs the replica. A replica checks this
 * before it sends each message, so a process that was paused and replaced sends nothing.
 */
public interface Ownership {
    /**
     * For a process that holds the lock on the replica's data directory. No other process can use
     * the database while this one is alive, so no check is needed.
     */
    Ownership BY_DIRECTORY =
            new Ownership() {
                @Override
                public void prove(Runnable then) {
                    then.run();
                }

                @Override
                public CompletionStage<String> lost() {
                    return new CompletableFuture<>();
                }
            };

    /**
     * Runs {@code then} once ownership is confirmed at some time after this call. The next owner
     * will therefore find everything that was durable at the call. Never runs it if ownership
     * cannot be confirmed. Callbacks run in call order, on any thread, including the caller's. Does
     * not block.
     *
     * @param then must be short, and must not throw
     */
    void prove(Runnable then);

    /** Completes with the reason if ownership is lost permanently. May never complete. */
    CompletionStage<String> lost();
}
