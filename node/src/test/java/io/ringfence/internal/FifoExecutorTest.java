package io.ringfence.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The dispatchers of the write path, each with one thread. */
class FifoExecutorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @ParameterizedTest
    @CsvSource({"shared, ringfence.dispatcher", "alone, akka.actor.default-dispatcher"})
    void aTaskOfAnotherThreadIsNotOvertaken(String use, String dispatcher) {
        Config settings =
                ConfigFactory.parseMap(
                        Map.of(
                                "ringfence.replica",
                                "r1",
                                "ringfence.actor-system",
                                use,
                                "akka.actor.provider",
                                "local"));
        Config oneThread =
                ConfigFactory.parseMap(
                        Map.of(dispatcher + ".fork-join-executor.parallelism-max", 1));
        ActorSystem system =
                ActorSystem.create("fifo", oneThread.withFallback(RingfenceConfig.load(settings)));
        try {
            assertThat(order(system.dispatchers().lookup(dispatcher)))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo("outside, inside");
        } finally {
            system.terminate();
            assertThat(system.getWhenTerminated()).succeedsWithin(TIMEOUT);
        }
    }

    /** While a task runs, another thread adds a task, and then the running task adds one. */
    private static CompletableFuture<String> order(Executor executor) {
        List<String> order = new CopyOnWriteArrayList<>();
        Semaphore started = new Semaphore(0);
        Semaphore added = new Semaphore(0);
        CompletableFuture<Void> inside = new CompletableFuture<>();
        executor.execute(
                () -> {
                    started.release();
                    // Unlike join(), this makes no pool start another thread.
                    added.acquireUninterruptibly();
                    executor.execute(
                            () -> {
                                order.add("inside");
                                inside.complete(null);
                            });
                });
        started.acquireUninterruptibly();
        CompletableFuture<Void> outside =
                CompletableFuture.runAsync(() -> order.add("outside"), executor);
        added.release();
        return CompletableFuture.allOf(inside, outside).thenApply(both -> String.join(", ", order));
    }
}
