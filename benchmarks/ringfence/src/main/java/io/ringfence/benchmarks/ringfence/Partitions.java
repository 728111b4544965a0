package io.ringfence.benchmarks.ringfence;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * What six nodes with partitions gain over three: the state that they hold, and the CPU time of the
 * busiest node for a write. It also compares their failover with that of one group. The arguments
 * select among {@code state}, {@code cpu} and {@code failover}.
 */
public final class Partitions {
    private static final List<String> PARTS = List.of("state", "cpu", "failover");
    private static final int SMALL_HEAP_MEBIBYTES = 256;
    private static final int HEAP_MEBIBYTES = 512;
    private static final int OUTSTANDING = 576;
    private static final int WRITES_A_SECOND = 1_000;

    /** The nodes are warmed with about equally many writes each. */
    private static final int WARM_UP_SECONDS_PER_NODE = 10;

    private static final int WARM_UP_OUTSTANDING = 4_096;
    private static final int TURN_SECONDS = 6;
    private static final int TURNS = 5;

    private Partitions() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> parts = arguments.length == 0 ? PARTS : List.of(arguments);
        if (!PARTS.containsAll(parts)) {
            System.err.println("usage: benchmarks/run partitions [state] [cpu] [failover]");
            System.exit(2);
        }
        if (parts.contains("state")) {
            double three = mebibytesHeld(3);
            System.out.printf(Locale.ROOT, "state, 6 : 3 nodes: %.2f%n", mebibytesHeld(6) / three);
        }
        if (parts.contains("cpu")) compareCpu();
        if (parts.contains("failover")) compareFailovers();
    }

    static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static HostCluster partitioned(int nodes, int heapMebibytes) throws IOException {
        return new HostCluster(
                Host.Application.PARTITIONS, MapLoad.PARTITIONS, nodes, heapMebibytes);
    }

    private static double mebibytesHeld(int nodes) throws IOException, InterruptedException {
        try (HostCluster cluster = partitioned(nodes, SMALL_HEAP_MEBIBYTES)) {
            cluster.startAll();
            double held = Long.parseLong(cluster.ask(0, "fill").get(0)) / (double) (1 << 20);
            System.out.printf(
                    Locale.ROOT,
                    "%s and %d MiB of heap are full with %.0f MiB of values%n",
                    cluster,
                    SMALL_HEAP_MEBIBYTES,
                    held);
            return held;
        }
    }

    private static void compareCpu() throws IOException, InterruptedException {
        try (HostCluster three = partitioned(3, HEAP_MEBIBYTES);
                HostCluster six = partitioned(6, HEAP_MEBIBYTES)) {
            for (HostCluster each : List.of(three, six)) {
                each.startAll();
                each.askService(
                        "load k "
                                + WARM_UP_SECONDS_PER_NODE * each.size()
                                + " "
                                + WARM_UP_OUTSTANDING);
            }
            for (HostCluster each : List.of(three, six)) printIdle(each);
            compareCpu(
                    three,
                    six,
                    "at the same rate",
                    "pace k " + TURN_SECONDS + " " + WRITES_A_SECOND);
            compareCpu(
                    three,
                    six,
                    "as fast as they can",
                    "load k " + TURN_SECONDS + " " + OUTSTANDING);
            System.out.println("writes that each send a message, the first time to warm up:");
            for (int turn = 0; turn < 2; turn++) {
                busiestMicros(six, "load m " + 2 * TURN_SECONDS + " " + OUTSTANDING);
            }
        }
    }

    private static void compareCpu(HostCluster three, HostCluster six, String title, String load)
            throws IOException {
        List<Double> ratios = new ArrayList<>();
        for (int turn = 0; turn < TURNS; turn++) {
            double before = busiestMicros(three, load);
            ratios.add(busiestMicros(six, load) / before);
        }
        System.out.printf(
                Locale.ROOT,
                "CPU time of the busiest node for a write, %s, 6 : 3 nodes: %.2f%n",
                title,
                median(ratios));
    }

    private static void printIdle(HostCluster cluster) throws IOException, InterruptedException {
        long before = LongStream.of(cluster.cpuMicros()).sum();
        TimeUnit.SECONDS.sleep(TURN_SECONDS);
        double micros = LongStream.of(cluster.cpuMicros()).sum() - (double) before;
        System.out.printf(
                Locale.ROOT,
                "%s, idle: %.0f %% of a core on each node%n",
                cluster,
                micros / cluster.size() / TURN_SECONDS / 10_000);
    }

    private static double busiestMicros(HostCluster cluster, String load) throws IOException {
        long[] before = cluster.cpuMicros();
        long startNanos = System.nanoTime();
        List<String> result = cluster.askService(load);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        long[] after = cluster.cpuMicros();
        double done = Long.parseLong(result.get(0));
        long failed = Long.parseLong(result.get(1));
        long[] used =
                IntStream.range(0, cluster.size())
                        .mapToLong(node -> after[node] - before[node])
                        .toArray();
        double busiest = LongStream.of(used).max().orElseThrow() / done;
        System.out.printf(
                Locale.ROOT,
                "%s: %,.0f writes a second, %d failed; CPU time for a write: %.0f us on the busiest"
                        + " node, %.0f us on all%n",
                cluster,
                done / seconds,
                failed,
                busiest,
                LongStream.of(used).sum() / done);
        return busiest;
    }

    private static void compareFailovers() throws IOException, InterruptedException {
        try (HostCluster single = new HostCluster(Host.Application.GROUPS, 1, 3, HEAP_MEBIBYTES);
                HostCluster six = partitioned(6, HEAP_MEBIBYTES)) {
            for (HostCluster each : List.of(single, six)) {
                each.startAll();
                each.askAll("load k " + WARM_UP_SECONDS_PER_NODE * each.size() + " 64");
            }
            List<Double> ofSingle = new ArrayList<>();
            List<Double> ofSix = new ArrayList<>();
            for (int turn = 0; turn < TURNS; turn++) {
                ofSingle.add(failoverMillis(single, turn));
                ofSix.add(failoverMillis(six, turn));
            }
            System.out.printf(
                    Locale.ROOT,
                    "failover, slowest partition : one group: %.0f ms : %.0f ms = %.2f%n",
                    median(ofSix),
                    median(ofSingle),
                    median(ofSix) / median(ofSingle));
        }
    }

    /** Kills the leader of that partition, and returns the longest wait at any that it led. */
    private static double failoverMillis(HostCluster cluster, int partition)
            throws IOException, InterruptedException {
        cluster.askAll("load k 4 8");
        List<String> leaders = cluster.ask(0, "leaders");
        int victim = Integer.parseInt(leaders.get(partition).substring(1));
        int witness = (victim + 1) % cluster.size();
        cluster.ask(witness, "probe");
        TimeUnit.SECONDS.sleep(2);
        cluster.kill(victim);
        List<String> delays = cluster.ask(witness, "delays");
        TimeUnit.SECONDS.sleep(2);
        List<String> failures = cluster.ask(witness, "failures");
        // The partitions that it led come first, and then the others.
        long[] longest = new long[2];
        long[] failed = new long[2];
        for (int p = 0; p < leaders.size(); p++) {
            int side = leaders.get(p).equals(leaders.get(partition)) ? 0 : 1;
            longest[side] = Math.max(longest[side], Long.parseLong(delays.get(p)));
            failed[side] += Long.parseLong(failures.get(p));
        }
        System.out.printf(
                Locale.ROOT,
                "%s, r%d killed: where it led, writes waited up to %d ms and %d failed; elsewhere"
                        + " %d ms and %d%n",
                cluster,
                victim,
                longest[0],
                failed[0],
                longest[1],
                failed[1]);
        cluster.start(victim);
        cluster.awaitEven();
        return longest[0];
    }
}
