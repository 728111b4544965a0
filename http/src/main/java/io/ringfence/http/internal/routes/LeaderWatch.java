package io.ringfence.http.internal.routes;

import io.ringfence.ReplicaStatus;
import io.ringfence.http.OperatedGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Polls the local replica's status for the leader, even while the actor system is replaced. */
final class LeaderWatch {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A status request may never complete if its actor system terminates. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

    private final OperatedGroup<?, ?> group;

    LeaderWatch(OperatedGroup<?, ?> group) {
        this.group = group;
    }

    /** The first status that satisfies the predicate; empty once the deadline has passed. */
    CompletionStage<Optional<ReplicaStatus>> await(
            Predicate<ReplicaStatus> wanted, long deadlineNanos) {
        return poll().thenCompose(
                        seen -> {
                            Optional<ReplicaStatus> found = seen.filter(wanted);
                            if (found.isPresent() || System.nanoTime() - deadlineNanos >= 0) {
                                return CompletableFuture.completedFuture(found);
                            }
                            return paused().thenCompose(p -> await(wanted, deadlineNanos));
                        });
    }

    private CompletableFuture<Optional<ReplicaStatus>> poll() {
        CompletableFuture<Optional<ReplicaStatus>> seen = new CompletableFuture<>();
        group.up()
                .ifPresentOrElse(
                        handle ->
                                handle.status()
                                        .whenComplete(
                                                (status, failure) ->
                                                        seen.complete(Optional.ofNullable(status))),
                        () -> seen.complete(Optional.empty()));
        return seen.completeOnTimeout(
                Optional.empty(), STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static CompletableFuture<Void> paused() {
        return new CompletableFuture<Void>()
                .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
}
