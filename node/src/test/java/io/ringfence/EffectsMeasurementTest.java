package io.ringfence;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * How late timers fire, and how far a read model lags under load. Run by hand only ({@code
 * docs/internals/testing.md}).
 */
@EnabledIfSystemProperty(named = "effects.seconds", matches = "\\d+")
class EffectsMeasurementTest {
    private static final int SECONDS = Integer.getInteger("effects.seconds", 60);
    private static final int TIMERS = 100;
    private static final int STEP_MILLIS = 73;

    @TempDir Path root;

    @Test
    @DisplayName("timers T1, outbox O7: lateness in an idle group, and lag under load")
    void measure() throws IOException, InterruptedException, SQLException {
        Alarms machine = new Alarms();
        try (ReadModel model = new ReadModel(root.resolve("model"));
                var group = MeasuredGroup.start(Group.of("alarms", machine), root);
                HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(model.source());
            GroupHandle<Alarms.Command, Alarms.Counts> first = group.nodes().get(0);
            group.nodes()
                    .forEach(
                            node ->
                                    node.deliver(
                                            machine,
                                            Outbox.jdbcBatches("model", pool, ReadModel::insert)));
            lateness(machine, first);

            long eventsMax = 0;
            for (int second = 1; second <= SECONDS; second++) {
                AtomicReference<CompletionStage<Outcome<List<OutboxStatus>>>> sample =
                        new AtomicReference<>();
                AtomicInteger sent = new AtomicInteger();
                double rate =
                        group.perSecond(
                                512,
                                node -> {
                                    // A turn ends with a pause, in which the outbox drains.
                                    if (sent.incrementAndGet() % 2_000 == 0) {
                                        sample.set(first.outboxes(TIMEOUT));
                                    }
                                    return node.submit(
                                            Alarms.publish("model", "v".repeat(100)), TIMEOUT);
                                });
                if (sample.get() == null) continue;
                OutboxStatus lag = AlarmNode.done(sample.get()).get(0);
                eventsMax = Math.max(eventsMax, lag.events());
                System.out.printf(
                        "second %d: %.0f writes/s; %d events wait, the oldest for %d ms%n",
                        second, rate, lag.events(), lag.ageMillis());
            }
            System.out.printf("at most %d events waited%n", eventsMax);
            long written = AlarmNode.done(first.query(new Alarms.Read(), TIMEOUT)).of("v");
            await(() -> AlarmNode.done(first.outboxes(TIMEOUT)).get(0).events() == 0);
            assertThat(model.events()).hasSize(Math.toIntExact(written));
        }
    }

    private static void lateness(Alarms machine, GroupHandle<Alarms.Command, Alarms.Counts> node) {
        AlarmNode.done(node.submit(new Alarms.Note("ready"), TIMEOUT));
        long start = System.currentTimeMillis() + 6_000;
        for (int i = 0; i < TIMERS; i++) {
            AlarmNode.done(
                    node.submit(
                            new Alarms.Schedule("t" + i + "-", 1, start + (long) i * STEP_MILLIS),
                            TIMEOUT));
        }
        await(() -> machine.firedAtMillis.size() == TIMERS);
        List<Long> fired = List.copyOf(machine.firedAtMillis);
        long[] late =
                IntStream.range(0, TIMERS)
                        .mapToLong(i -> fired.get(i) - start - (long) i * STEP_MILLIS)
                        .sorted()
                        .toArray();
        System.out.printf(
                "%d timers were late by %d ms at least, %d ms in the median, %d ms at most%n",
                TIMERS, late[0], late[TIMERS / 2], late[TIMERS - 1]);
        assertThat(late[0]).isNotNegative();
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(end - System.nanoTime()).as("time left").isPositive();
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }
}
