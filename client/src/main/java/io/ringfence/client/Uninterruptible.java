package io.ringfence.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests that release a resource. An interrupted thread is about to exit, but must still
 * release it. So the caller waits uninterruptibly, up to the usual timeout, and keeps its interrupt
 * status.
 */
final class Uninterruptible {
    private Uninterruptible() {}

    static Outcome<Response> send(Sender sender, Request request, Duration within) {
        return CompletableFuture.supplyAsync(
                        () -> sender.send(request, within), Uninterruptible::runInNewThread)
                .join();
    }

    /** No other code has a reference to this thread, so it cannot be interrupted. */
    private static void runInNewThread(Runnable work) {
        Thread thread = new Thread(work, "ringfence-free");
        thread.setDaemon(true);
        thread.start();
    }
}
