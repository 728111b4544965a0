package io.ringfence.benchmarks.ringfence;

import static io.ringfence.benchmarks.ringfence.Entities.print;
import static io.ringfence.benchmarks.ringfence.Entities.secondsSince;

import java.io.File;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code benchmarks/run keys}. The README describes it. */
@Command(
        name = "benchmarks/run keys",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = "Measures what idempotency keys cost: writes a second, heap and disk.")
public final class IdempotencyKeys implements Callable<Integer> {
    static final String KEYED = "keyed";

    private static final int SAMPLE_KEYS = 500;
    private static final double MEBIBYTE = 1 << 20;

    /** A cluster that takes less than a quarter of a core for this long has no merge running. */
    private static final long QUIET_MILLIS = 400;

    private static final long QUIET_SECONDS_MAX = 20;

    @Option(names = "--keys", description = "Measures at a tenth, at half, and at all of them.")
    private int keys = 10_000_000;

    @Option(names = "--heap-mib", description = "The limit of each node's heap.")
    private int heapMebibytes = 2048;

    @Option(names = "--turns", description = "Of each side of a ratio.")
    private int turns = 4;

    @Option(names = "--turn-seconds", description = "Two more precede each turn.")
    private int seconds = 8;

    @Option(names = "--warm-up-seconds", description = "Of each side.")
    private int warmUpSeconds = 60;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help, and exit.")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    /** A cluster whose writes all have a key, or all have none. */
    private final class Side {
        private final String name;
        private final ConsumerCluster cluster;

        // Of the turns since the last report.
        private long cpuMicros;
        private long writes;

        Side(String name, ConsumerCluster cluster) throws IOException, InterruptedException {
            this.name = name;
            this.cluster = cluster;
            // Otherwise the collections that measure the heap would shrink it for the next turns.
            cluster.start("-Xmx" + heapMebibytes + "m", "-XX:MaxHeapFreeRatio=100");
        }

        void warmUp() throws IOException, InterruptedException {
            print(
                    "warming up: %,.0f %s writes a second",
                    cluster.writes(name, warmUpSeconds), name);
        }

        /** Returns the writes a second, once the cluster has finished its merges. */
        double turn() throws IOException, InterruptedException {
            cpuMicros -= cpuMicrosSoFar();
            writes -= cluster.written();
            double perSecond = cluster.writes(name, seconds);
            awaitQuiet();
            cpuMicros += cpuMicrosSoFar();
            writes += cluster.written();
            return perSecond;
        }

        private long cpuMicrosSoFar() throws IOException {
            return LongStream.of(cluster.nodes().cpuMicros()).sum();
        }

        void awaitQuiet() throws IOException, InterruptedException {
            long startNanos = System.nanoTime();
            while (secondsSince(startNanos) < QUIET_SECONDS_MAX) {
                long beforeMicros = cpuMicrosSoFar();
                TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
                if ((cpuMicrosSoFar() - beforeMicros) / 1_000 < QUIET_MILLIS / 4) return;
            }
            print("  the %s cluster is still busy, and slows the other one", name);
        }

        void report() throws IOException, InterruptedException {
            cluster.snapshot();
            print(
                    "%s, after %,d writes: %.1f microseconds of CPU time a write",
                    name, cluster.written(), cpuMicros / (double) writes);
            cpuMicros = 0;
            writes = 0;
            HostCluster nodes = cluster.nodes();
            for (int node = 0; node < nodes.size(); node++) {
                print(
                        "  r%d, %s: %.1f MiB of live heap, %,.0f MiB of segments, %,.0f MiB of"
                                + " disk",
                        node,
                        nodes.ask(node, "replica").get(0),
                        Long.parseLong(nodes.ask(node, "heap 2").get(0)) / MEBIBYTE,
                        bytesIn(new File(nodes.path("r" + node), "entities")) / MEBIBYTE,
                        bytesIn(new File(nodes.path("r" + node))) / MEBIBYTE);
            }
        }
    }

    private IdempotencyKeys() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new IdempotencyKeys()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        print("measuring %,d keys in heaps of %,d MiB", keys, heapMebibytes);
        try (ConsumerCluster without = new ConsumerCluster(Host.Application.KEYS);
                ConsumerCluster with = new ConsumerCluster(Host.Application.KEYS)) {
            Side plain = new Side("plain", without);
            Side keyed = new Side(KEYED, with);
            List<String> first = with.ask("replies " + SAMPLE_KEYS);
            plain.warmUp();
            keyed.warmUp();
            for (int goal : List.of(keys / 10, keys / 2, keys)) {
                fill(with, goal);
                keyed.awaitQuiet();
                compare(plain, keyed);
            }
            if (!with.nodes().askAll("replies " + SAMPLE_KEYS).stream().allMatch(first::equals)) {
                throw new IOException("a repeat has not got its first reply");
            }
            print("the %d earliest keys get their first replies at each node", SAMPLE_KEYS);
        }
        return CommandLine.ExitCode.OK;
    }

    private void fill(ConsumerCluster cluster, int goal) throws IOException {
        while (cluster.written() < goal) {
            long more = Math.min(goal - cluster.written(), keys / 10 + 1);
            long startNanos = System.nanoTime();
            cluster.fill(KEYED, more, 1);
            print("  %,d keys, %,.0f a second", cluster.written(), more / secondsSince(startNanos));
        }
    }

    private void compare(Side plain, Side keyed)
            throws IOException, InterruptedException, SQLException {
        long from = keyed.cluster.written();
        double[] rates =
                Consumers.inTurns(turns, "writes a second: plain, keyed", plain::turn, keyed::turn);
        print(
                "from %,d to %,d keys, writes with a key : without = %.2f",
                from, keyed.cluster.written(), rates[1] / rates[0]);
        plain.report();
        keyed.report();
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long bytesIn(File file) {
        File[] all = file.listFiles();
        return all == null
                ? file.length()
                : Stream.of(all).mapToLong(IdempotencyKeys::bytesIn).sum();
    }
}
