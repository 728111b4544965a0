package io.ringfence.api.internal.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Completes the stages of one group's API, so that the application's callbacks never run inside an
 * actor, or on the thread that all timeouts of the JVM share (ADR 0051). Thread-safe.
 */
public final class Callbacks {
    private final CallbackQueue outcomes;

    /** Never on the dispatcher, so that a timeout also fires while the dispatcher is busy. */
    private final CallbackQueue others;

    private final RequestTimeouts timeouts;

    /** With callback threads only. */
    public Callbacks(String group) {
        this(group, CallbackQueue.THREADS);
    }

    /**
     * @param dispatcher of the actor that has the outcomes. It completes them until a callback
     *     blocks, which saves waking another thread
     */
    public Callbacks(String group, Executor dispatcher) {
        SlowCallLog log = new SlowCallLog(group, System::nanoTime);
        this.outcomes = new CallbackQueue(dispatcher, CallMonitor.TIMER, log);
        this.others = new CallbackQueue(CallbackQueue.THREADS, CallMonitor.TIMER, log);
        this.timeouts = new RequestTimeouts(CallMonitor.TIMER, System::nanoTime, others);
    }

    /** Completes the stage of a request, after those whose outcomes came earlier. */
    <T> void complete(CompletableFuture<T> stage, T outcome) {
        outcomes.execute(() -> stage.complete(outcome));
    }

    /** Runs the task after the callbacks of the outcomes that came so far, unless those block. */
    public void afterOutcomes(Runnable task) {
        outcomes.execute(task);
    }

    /** A stage that completes as that one does, on a callback thread unless it is complete. */
    public <T> CompletableFuture<T> deliver(CompletableFuture<T> stage) {
        return stage.isDone()
                ? stage.copy()
                : stage.whenCompleteAsync((result, failure) -> {}, others);
    }

    /** Like {@link #completeOnTimeout}, but cheaper, and less punctual. */
    <T> void completeAfter(CompletableFuture<T> stage, T late, long nanos) {
        timeouts.add(stage, late, nanos);
    }

    /** As {@link CompletableFuture#completeOnTimeout}, but on a callback thread. */
    public <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> stage, T late, long nanos) {
        if (stage.isDone()) return stage;
        stage.handle((result, failure) -> false)
                .completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS)
                .thenAccept(
                        over -> {
                            if (over) others.execute(() -> stage.complete(late));
                        });
        return stage;
    }
}
