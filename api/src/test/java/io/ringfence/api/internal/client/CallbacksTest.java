package io.ringfence.api.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.ManualTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The threads and the order of callbacks, with a timer that the test advances. */
class CallbacksTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ManualTimer timer = new ManualTimer();
    private final ForkJoinPool dispatcher = new ForkJoinPool(1);
    private final CallbackQueue queue =
            new CallbackQueue(dispatcher, timer, (thread, call, millis) -> {});

    @AfterEach
    void stop() {
        dispatcher.shutdown();
    }

    private <T> CompletableFuture<T> run(Supplier<T> callback) {
        return CompletableFuture.supplyAsync(callback, queue);
    }

    @Test
    void callbacksStillRunAfterTheDispatcherHasStopped() {
        dispatcher.shutdown();
        assertThat(run(() -> "late")).succeedsWithin(PATIENCE);
    }

    @Test
    void callbacksRunOneAtATimeInTheOrderOfTheirOutcomes() {
        List<Integer> expected = IntStream.range(0, 10_000).boxed().toList();
        List<Integer> seen = new ArrayList<>();
        expected.forEach(number -> run(() -> seen.add(number)));
        assertThat(run(() -> seen)).succeedsWithin(PATIENCE).isEqualTo(expected);
    }

    /** A thread that reads from a socket is runnable, too. */
    @Test
    void aBusyCallbackKeepsItsPlaceForAWhileAndIsThenOvertaken() {
        AtomicBoolean busy = new AtomicBoolean(true);
        CompletableFuture<Void> entered = new CompletableFuture<>();
        try {
            run(
                    () -> {
                        entered.complete(null);
                        while (busy.get()) Thread.onSpinWait();
                        return "first";
                    });
            CompletableFuture<String> next = run(() -> Thread.currentThread().getName());
            assertThat(entered).succeedsWithin(PATIENCE);
            timer.advance(1);
            assertThat(next).isNotDone();
            timer.advance(10);
            assertThat(next).succeedsWithin(PATIENCE).asString().startsWith("ringfence-callbacks");
        } finally {
            busy.set(false);
        }
    }

    @Test
    void manyBlockedCallbacksDoNotDelayOthers() {
        Callbacks callbacks = new Callbacks("test", dispatcher);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i <= 20; i++) {
            CompletableFuture<Void> outcome = new CompletableFuture<>();
            Runnable callback = i < 20 ? gate::join : () -> gate.complete(null);
            all.add(outcome.thenRun(callback));
            callbacks.complete(outcome, null);
        }
        assertThat(all).allSatisfy(each -> assertThat(each).succeedsWithin(PATIENCE));
    }

    @Test
    void aCallbackThatThrowsOrInterruptsDoesNotAffectTheNext() {
        CompletableFuture<Object> failed =
                run(
                        () -> {
                            Thread.currentThread().interrupt();
                            throw new AssertionError("broken");
                        });
        assertThat(run(Thread::interrupted)).succeedsWithin(PATIENCE).isEqualTo(false);
        assertThat(failed).isCompletedExceptionally();
    }

    @Test
    void aTimeoutCompletesItsStageOnACallbackThread() {
        CompletableFuture<String> stage = new CompletableFuture<>();
        CompletableFuture<String> thread = new CompletableFuture<>();
        stage.thenAccept(late -> thread.complete(Thread.currentThread().getName()));
        new Callbacks("test", dispatcher).until(Deadline.after(Duration.ZERO), stage, "late");
        assertThat(thread).succeedsWithin(PATIENCE).asString().startsWith("ringfence-callbacks");
    }

    /** A command that is sent after its deadline would be unknown instead of rejected. */
    @Test
    void aResultAfterTheDeadlineIsLateEvenBeforeTheTimerFires() {
        CompletableFuture<String> stage = new CompletableFuture<>();
        CompletableFuture<String> awaited =
                new Callbacks("test", dispatcher)
                        .until(Deadline.after(Duration.ZERO), stage, "late");
        stage.complete("open");
        assertThat(awaited).succeedsWithin(PATIENCE).isEqualTo("late");
    }
}
