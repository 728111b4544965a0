package io.ringfence.api.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.ManualTimer;
import io.ringfence.api.internal.wire.Operation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The callbacks and the actor run as soon as they are woken. */
class NewRequestsTest {
    private final CallbackQueue callbacks =
            new CallbackQueue(Runnable::run, new ManualTimer(), (thread, call, millis) -> {});
    private final AtomicLong nanos = new AtomicLong();
    private final NewRequests requests = new NewRequests(nanos::get);
    private final List<Integer> batches = new CopyOnWriteArrayList<>();

    @Test
    void theRequestsOfOneBatchOfCallbacksLeaveTogetherAndOthersAtOnce() {
        complete(this::request, this::request, this::request);
        request();
        request();

        assertThat(batches).containsExactly(3, 1, 1);
    }

    @Test
    void anotherThreadDoesNotWaitForTheCallbacks() {
        Runnable elsewhere =
                () -> CompletableFuture.runAsync(this::request, CallbackQueue.THREADS).join();

        complete(this::request, elsewhere, this::request);

        assertThat(batches).startsWith(2, 1);
    }

    @Test
    void aLargeBatchLeavesWhileTheCallbacksContinue() {
        complete(Collections.<Runnable>nCopies(300, this::request).toArray(Runnable[]::new));

        assertThat(batches).startsWith(256, 44);
    }

    @Test
    void outcomesThatArriveDuringTheCallbacksJoinTheirBatch() {
        complete(this::request, () -> complete(this::request, this::request));

        assertThat(batches).containsExactly(3);
    }

    @Test
    void aTickTakesOnlyTheRequestsOfSlowCallbacks() {
        Runnable tick = () -> batches.add(requests.takeUnlessHeld().size());
        Runnable slow = () -> nanos.addAndGet(Duration.ofMillis(10).toNanos());

        complete(this::request, tick, this::request, slow, tick, this::request);

        assertThat(batches).startsWith(0, 2, 1);
    }

    private void complete(Runnable... outcomes) {
        callbacks.gather(() -> List.of(outcomes).forEach(callbacks::execute));
    }

    private void request() {
        requests.add(
                new ClientRequest(new Operation.Mark(), Duration.ZERO, outcome -> {}),
                () -> batches.add(requests.take().size()));
    }
}
