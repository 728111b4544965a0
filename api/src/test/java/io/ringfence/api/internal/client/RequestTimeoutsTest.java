package io.ringfence.api.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RequestTimeoutsTest {
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private long nanos;
    private final RequestTimeouts timeouts =
            new RequestTimeouts((check, after) -> checks.add(check), () -> nanos, Runnable::run);

    private CompletableFuture<String> request(long withinNanos) {
        CompletableFuture<String> stage = new CompletableFuture<>();
        timeouts.add(stage, "late", withinNanos);
        return stage;
    }

    private void checkAt(long now) {
        nanos = now;
        checks.remove().run();
    }

    @Test
    void eachRequestExpiresAtItsOwnTimeByOneTimer() {
        CompletableFuture<String> slow = request(20);
        CompletableFuture<String> quick = request(10);
        for (int i = 0; i < 1_000; i++) request(10).complete("done");
        assertThat(checks).hasSize(1);
        checkAt(9);
        assertThat(quick).isNotDone();
        checkAt(10);
        assertThat(quick).isCompletedWithValue("late");
        assertThat(slow).isNotDone();
        checkAt(20);
        assertThat(slow).isCompletedWithValue("late");
    }

    @Test
    void theTimerRunsOnlyWhileThereAreRequests() {
        request(10).complete("done");
        checkAt(1);
        assertThat(checks).isEmpty();
        request(10);
        assertThat(checks).hasSize(1);
    }
}
