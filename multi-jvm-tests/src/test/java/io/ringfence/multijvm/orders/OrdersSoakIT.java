package io.ringfence.multijvm.orders;

import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A service of orders, with messages, timers, outboxes, a consumer and tables, lives through the
 * {@link Step}s that a seed draws. After each, every entity, timer and row equals a model. Its
 * clients write large entities and repeat idempotency keys throughout. A seed repeats the steps,
 * but not their timing.
 */
@Tag("soak")
@EnabledIf(
        value = "io.ringfence.SmallDisk#isAllowed",
        disabledReason = "this user may mount no file system")
class OrdersSoakIT {
    static LongStream seeds() {
        return Stream.of(System.getProperty("orders.seeds", "5,22,40").split(",", -1))
                .mapToLong(Long::parseLong);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theServiceEqualsItsModelAfterEachStep(long seed) throws InterruptedException, IOException {
        // Consecutive seeds would start with similar numbers.
        Random random = new Random(new Random(seed).nextLong());
        List<Change> changes = new ArrayList<>(List.of(Change.values()));
        Collections.shuffle(changes, random);
        List<Step> steps = Step.draw(random, changes.indexOf(Change.MIGRATION) + 1);
        int partitions = 1 + random.nextInt(3);
        Report.line("seed %d: N = %d, releases %s, steps %s", seed, partitions, changes, steps);
        try (TestCluster cluster = TestCluster.prepare(OrdersCluster.plan("orders-" + seed));
                OrdersDatabase database = new OrdersDatabase(cluster.directory().resolve("own"));
                OrdersCluster nodes =
                        new OrdersCluster(cluster, database.login(), changes, partitions);
                OrdersLoad load = new OrdersLoad(cluster, nodes)) {
            OrdersLife life = new OrdersLife(cluster, nodes, database, load, random);
            List<Step> started = new ArrayList<>();
            try {
                life.begin();
                for (Step step : steps) {
                    started.add(step);
                    long startNanos = System.nanoTime();
                    String result = life.take(step);
                    long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
                    Report.line("seed %d: %s in %d s: %s", seed, step, seconds, result);
                }
                Report.line("seed %d: at the end %s; %s", seed, life.end(), load);
            } catch (RuntimeException | AssertionError e) {
                String failure = "seed %d failed after starting %s. Repeat it with %s%n%s";
                String options = "-Dit.test=OrdersSoakIT -Dorders.seeds=" + seed;
                throw cluster.withLogs(
                        new AssertionError(failure.formatted(seed, started, options, e), e));
            }
        }
    }
}
