package io.ringfence.internal.node.partition;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests in flight of a node's partition thread, at most one for each subject. A partition
 * that does not respond thus holds up no other. For that thread only.
 */
final class RequestsInFlight {
    private static final Logger LOG = LoggerFactory.getLogger(RequestsInFlight.class);

    private final Executor thread;
    private final Map<Object, Deadline> resting = new HashMap<>();
    private final Set<Object> running = new HashSet<>();

    RequestsInFlight(Executor thread) {
        this.thread = thread;
    }

    boolean isFree(Object subject) {
        Deadline rest = resting.get(subject);
        return !running.contains(subject) && (rest == null || rest.isOver());
    }

    /** The subject is not free for that long. */
    void rest(Object subject, Duration time) {
        resting.put(subject, Deadline.after(time));
    }

    /**
     * Passes the result to {@code then} on the partition thread, once the subject is free again.
     */
    <T> void run(Object subject, CompletionStage<T> request, Consumer<T> then) {
        running.add(subject);
        request.handleAsync((result, failure) -> finish(subject, result, failure, then), thread)
                .exceptionally(failure -> failed(subject, failure));
    }

    private <T> Void finish(Object subject, T result, Throwable failure, Consumer<T> then) {
        running.remove(subject);
        if (failure != null) throw new CompletionException(failure);
        then.accept(result);
        return null;
    }

    /** A request that is repeated after a pause if it was not done. */
    void run(Object subject, CompletionStage<? extends Outcome<?>> request) {
        run(
                subject,
                request,
                outcome -> {
                    if (outcome instanceof Outcome.Done<?>) return;
                    LOG.debug("a request for {} is not done: {}", subject, outcome);
                    rest(subject, Duration.ofSeconds(1));
                });
    }

    private static Void failed(Object subject, Throwable failure) {
        // The thread has stopped with its actor system.
        if (failure.getCause() instanceof RejectedExecutionException) return null;
        LOG.warn(
                "a step for {} has failed, and is tried again: {}",
                subject,
                failure.getCause().toString());
        return null;
    }
}
