package io.ringfence.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends requests that release a resource. An interrupted thread is about to exit, but must still
 * release it. So the caller waits uninterruptibly, up to the usual timeout, and keeps its interrupt
 * status.
 */
final class Uninterruptible {
    private Uninterruptible() {}

    static <T> T get(Supplier<T> request) {
        return CompletableFuture.supplyAsync(request, Uninterruptible::runInNewThread).join();
    }

    static void run(Runnable request) {
        CompletableFuture.runAsync(request, Uninterruptible::runInNewThread).join();
    }

    /** No other code has a reference to this thread, so it cannot be interrupted. */
    private static void runInNewThread(Runnable work) {
        Thread thread = new Thread(work, "ringfence-free");
        thread.setDaemon(true);
        thread.start();
    }
}
