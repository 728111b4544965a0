package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.http.internal.server.OperatedGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Polls the local replica's status for the leader, even while the actor system is replaced. */
record LeaderWatch(OperatedGroup<?, ?> group) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A status request may never complete if its actor system terminates. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

    /** The first status that satisfies the predicate; empty once the deadline has passed. */
    CompletionStage<Optional<ReplicaStatus>> await(
            Predicate<ReplicaStatus> wanted, Deadline deadline) {
        return poll().thenCompose(
                        seen -> {
                            Optional<ReplicaStatus> found = seen.filter(wanted);
                            if (found.isPresent() || deadline.isOver()) {
                                return CompletableFuture.completedFuture(found);
                            }
                            return paused().thenCompose(p -> await(wanted, deadline));
                        });
    }

    private CompletableFuture<Optional<ReplicaStatus>> poll() {
        Optional<CompletionStage<ReplicaStatus>> status = group.up().map(GroupHandle::status);
        if (status.isEmpty()) return CompletableFuture.completedFuture(Optional.empty());
        return status.get()
                .handle((seen, failure) -> Optional.ofNullable(seen))
                .toCompletableFuture()
                .completeOnTimeout(
                        Optional.empty(), STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static CompletableFuture<Void> paused() {
        return new CompletableFuture<Void>()
                .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
}
