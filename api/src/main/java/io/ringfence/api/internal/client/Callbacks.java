package io.ringfence.api.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

    /** Uses callback threads only. */
    public Callbacks(String group) {
        this(group, CallbackQueue.THREADS);
    }

    /**
     * @param dispatcher the dispatcher of the actor that receives the outcomes. It runs the
     *     callbacks until one blocks, which saves waking another thread
     */
    public Callbacks(String group, Executor dispatcher) {
        SlowCallLog log = new SlowCallLog(group, SlowCallLog.SLOW_MILLIS, System::nanoTime);
        this.outcomes = new CallbackQueue(dispatcher, CallMonitor.TIMER, log);
        this.others = new CallbackQueue(CallbackQueue.THREADS, CallMonitor.TIMER, log);
        this.timeouts = new RequestTimeouts(CallMonitor.TIMER, System::nanoTime, others);
    }

    /** Completes the stage of a request, after those whose outcomes came earlier. */
    <T> void complete(CompletableFuture<T> stage, T outcome) {
        outcomes.execute(() -> stage.complete(outcome));
    }

    /** Wakes a thread once for all the stages that the task completes. For one actor only. */
    void together(Runnable task) {
        outcomes.gather(task);
    }

    /** Runs the task after the callbacks of the outcomes that came so far, unless those block. */
    public void afterOutcomes(Runnable task) {
        outcomes.execute(task);
    }

    /**
     * Returns a copy for the application, which completes on the same thread. A stage that is
     * cancelled, or completed early, skips its own function. So a stage whose function sends a
     * request or keeps a record must not be returned itself.
     */
    public static <T> CompletionStage<T> detached(CompletionStage<T> stage) {
        return stage.toCompletableFuture().copy();
    }

    /**
     * Completes after the pause. By default that would happen in the JVM's common pool, which an
     * application may block.
     */
    public static CompletableFuture<Void> after(Duration pause) {
        return CompletableFuture.runAsync(
                () -> {},
                CompletableFuture.delayedExecutor(
                        pause.toNanos(), TimeUnit.NANOSECONDS, CallbackQueue.THREADS));
    }

    /** Returns a copy of the stage that is already complete, or completes on a callback thread. */
    public <T> CompletableFuture<T> deliver(CompletableFuture<T> stage) {
        return stage.isDone()
                ? stage.copy()
                : stage.whenCompleteAsync((result, failure) -> {}, others);
    }

    /** Like {@link CompletableFuture#completeOnTimeout}, but cheaper, and on a callback thread. */
    <T> void completeAfter(CompletableFuture<T> stage, T timeoutValue, long nanos) {
        timeouts.add(stage, timeoutValue, nanos);
    }

    /**
     * Waits for what a request needs before it can be sent. The result is {@code late} unless the
     * stage completes before the deadline. A timeout completes the stage itself.
     */
    public <T> CompletableFuture<T> until(Deadline deadline, CompletableFuture<T> stage, T late) {
        if (stage.isDone()) return stage;
        completeAfter(stage, late, deadline.left().toNanos());
        return stage.thenApply(result -> deadline.isOver() ? late : result);
    }
}
