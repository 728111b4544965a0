package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * What decisions cost, run by hand only ({@code docs/internals/testing.md}): the same map by
 * commands and by events, each on three nodes in this JVM with their PostgreSQL.
 */
@EnabledIfSystemProperty(named = "decisions.pairs", matches = "\\d+")
class DecisionMeasurementTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int PAIRS = Integer.getInteger("decisions.pairs", 10);
    private static final int KEYS = 100_000;
    private static final double MIB = 1 << 20;

    @TempDir Path root;

    private final AtomicLong next = new AtomicLong();

    record Put(String key, String value) {}

    record Values(PMap<String, String> all) {
        Values with(Put put) {
            return new Values(all.plus(put.key(), put.value()));
        }
    }

    private static final class ByCommands implements StateMachine<Values, Put, Long> {
        @Override
        public Values empty() {
            return new Values(HashTreePMap.empty());
        }

        @Override
        public Applied<Values, Long> apply(Values state, Context context, Put command) {
            Values after = state.with(command);
            return new Applied<>(after, (long) after.all().size());
        }

        @Override
        public Codec<Put, Long> codec() {
            return JsonCodec.of(Put.class, Long.class);
        }

        @Override
        public SnapshotCodec<Values> snapshots() {
            return JsonCodec.snapshots(Values.class);
        }
    }

    static final class ByEvents implements EventSourced<Values, Put, Put, Long> {
        @Override
        public Values empty() {
            return new Values(HashTreePMap.empty());
        }

        @Override
        public Decision<Put, Long> decide(Values state, Context context, Put command) {
            boolean known = state.all().containsKey(command.key());
            return Decision.persist(command, (long) state.all().size() + (known ? 0 : 1));
        }

        @Override
        public Values apply(Values state, Put event) {
            return state.with(event);
        }
    }

    private CompletionStage<Outcome<Long>> put(GroupHandle<Put, Long> node) {
        return put(node, next.getAndIncrement() % KEYS);
    }

    private static CompletionStage<Outcome<Long>> put(GroupHandle<Put, Long> node, long number) {
        String key = "key-" + number;
        return node.submit(new Put(key, "a value of some length, as people have them"), TIMEOUT);
    }

    @Test
    @DisplayName("E8 an event-sourced group writes as fast as one that logs commands")
    void writes() throws Exception {
        try (var commands = MeasuredGroup.start(Group.of("commands", new ByCommands()), root);
                var events = MeasuredGroup.start(Group.of("events", new ByEvents()), root)) {
            for (int outstanding : new int[] {1, 64, 512}) {
                List<Double> ratios = new ArrayList<>();
                for (int i = 0; i < PAIRS; i++) {
                    double first = commands.perSecond(outstanding, this::put);
                    double second = events.perSecond(outstanding, this::put);
                    System.out.printf(
                            "%d outstanding: %.0f a second by commands, %.0f by events%n",
                            outstanding, first, second);
                    // Both are warm only after some turns.
                    if (i >= PAIRS / 3) ratios.add(second / first);
                }
                ratios.sort(null);
                System.out.printf(
                        "%d outstanding: by events %.2f times as many (median, %.2f to %.2f)%n",
                        outstanding,
                        ratios.get(ratios.size() / 2),
                        ratios.get(0),
                        ratios.get(ratios.size() - 1));
            }
        }
    }

    @Test
    @DisplayName("E8 a large event-sourced state needs no more heap")
    void heap() throws Exception {
        double commands = heapOf(Group.of("commands", new ByCommands()));
        double events = heapOf(Group.of("events", new ByEvents()));
        System.out.printf(
                "%d keys on three nodes: %.0f MiB by commands, %.0f MiB by events%n",
                KEYS, commands, events);
        assertThat(events).isLessThan(1.25 * commands);
    }

    /** The heap that the states use on all nodes, relative to the same nodes with one key. */
    private double heapOf(Group<Values, Put, Long> group) throws Exception {
        try (var nodes = MeasuredGroup.start(group, root)) {
            double before = leastMib(nodes, node -> put(node, 0));
            next.set(0);
            while (next.get() < KEYS) nodes.perSecond(256, this::put);
            return leastMib(nodes, this::put) - before;
        }
    }

    /** The logs grow until a snapshot, and may take as much as the states. */
    private static double leastMib(
            MeasuredGroup<Put, Long> nodes,
            Function<GroupHandle<Put, Long>, CompletionStage<Outcome<Long>>> take)
            throws InterruptedException {
        double least = Double.MAX_VALUE;
        for (int i = 0; i < 15; i++) {
            nodes.perSecond(i % 3 == 0 ? 1 : 64, take);
            least = Math.min(least, usedMib());
        }
        return least;
    }

    private static double usedMib() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MIB;
    }
}
