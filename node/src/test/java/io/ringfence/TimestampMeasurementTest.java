package io.ringfence;

import io.ringfence.machines.TimestampCommand;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampOracle;
import io.ringfence.machines.TimestampReply;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * What timestamps cost, run by hand only ({@code docs/internals/testing.md}): three nodes in this
 * JVM, each with its PostgreSQL. It alternates between one command per timestamp, and timestamps
 * from the leader's memory.
 */
@EnabledIfSystemProperty(named = "timestamps.pairs", matches = "\\d+")
class TimestampMeasurementTest {
    private static final Take ONE = new Take(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int PAIRS = Integer.getInteger("timestamps.pairs", 10);

    private MeasuredGroup<TimestampCommand, TimestampReply> nodes;

    @Test
    void commandsAgainstTheLeadersMemory(@TempDir Path root) throws Exception {
        try (var started =
                MeasuredGroup.start(Group.of("timestamps", TimestampOracle.machine()), root)) {
            nodes = started;
            for (int outstanding : new int[] {1, 64}) {
                pair(outstanding, false);
                List<Double> ratios = new ArrayList<>();
                for (int i = 0; i < PAIRS; i++) ratios.add(pair(outstanding, i % 2 == 0));
                ratios.sort(null);
                System.out.printf(
                        "%d outstanding: %.2f times as many (median of %d pairs, %.2f to %.2f)%n",
                        outstanding,
                        ratios.get(PAIRS / 2),
                        PAIRS,
                        ratios.get(0),
                        ratios.get(PAIRS - 1));
            }
        }
    }

    /** Measures each way once. The second one benefits from a warmer JVM. */
    private double pair(int outstanding, boolean givenFirst) throws InterruptedException {
        double given = givenFirst ? given(outstanding) : 0;
        double commands = nodes.perSecond(outstanding, node -> node.submit(ONE, TIMEOUT));
        if (!givenFirst) given = given(outstanding);
        System.out.printf(
                "%d outstanding, load average %.1f: %.0f a second by commands, %.0f given%n",
                outstanding,
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                commands,
                given);
        return given / commands;
    }

    private double given(int outstanding) throws InterruptedException {
        return nodes.perSecond(outstanding, node -> node.query(ONE, TIMEOUT));
    }
}
