package io.ringfence.internal.replica.feed;

import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.protocol.Index;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Occasional reads of the feed, on the threads of the replica's segments. */
record FeedWork(GroupContext shared) {

    private static final Duration WRITTEN = Duration.ofSeconds(1);

    void later(long millis, Runnable work) {
        CompletableFuture.delayedExecutor(
                        millis, TimeUnit.MILLISECONDS, shared.storage().threads().orElseThrow())
                .execute(work);
    }

    /** Empty if the replica is slow to apply that entry. */
    Optional<FeedReader> reader(Index least) {
        try {
            return FeedReader.await(shared, least, WRITTEN);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
