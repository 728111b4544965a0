package io.ringfence.together;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs sessions, timers, outboxes, dead letters, messages, entities and waits together on real
 * nodes, with small limits and random faults: {@code -Dtogether.seeds=100} for that many seeds,
 * {@code -Dseed=7} for one.
 */
@Tag("ci")
@Order(1)
class TogetherTest {
    private static final String REPEAT =
            "mvn test -pl node -am -Dtest=TogetherTest -Dsurefire.failIfNoSpecifiedTests=false";

    /** Between them, the default seeds have every fault and every way, each on one node. */
    static LongStream seeds() {
        Long only = Long.getLong("seed");
        if (only != null) return LongStream.of(only);
        Long last = Long.getLong("together.seeds");
        return last == null ? LongStream.of(8, 53) : LongStream.rangeClosed(1, last);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theLimitsHoldAndEveryJobEndsOnce(long seed, @TempDir Path root)
            throws InterruptedException, IOException {
        Scenario scenario = Scenario.of(seed);
        Faults faults = new Faults();
        Jobs jobs = new Jobs(scenario, faults);
        Limits limits = new Limits(scenario, jobs);
        try (Nodes nodes = new Nodes(scenario, jobs, faults, root)) {
            nodes.start();
            Run run = new Run(scenario, jobs, faults, nodes, limits);
            run.underFaults();
            run.drain();
            nodes.disks().assertNoDatabaseRanOutOfSpace();
            assertThat(limits.exceeded()).as("the exceeded limits").isEmpty();
        } catch (AssertionError | RuntimeException | SQLException e) {
            String report = "%s%nExceeded limits: %s%n%s%nTo repeat it: %s -Dseed=%s";
            throw new AssertionError(
                    report.formatted(e, limits.exceeded(), scenario, REPEAT, seed), e);
        }
    }
}
