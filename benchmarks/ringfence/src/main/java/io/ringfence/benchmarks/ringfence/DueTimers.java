package io.ringfence.benchmarks.ringfence;

import static io.ringfence.benchmarks.ringfence.Entities.print;

import io.ringfence.benchmarks.load.Directories;
import io.ringfence.benchmarks.load.Tethered;
import io.ringfence.benchmarks.ringfence.Entities.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code benchmarks/run timers}. The README describes it. */
@Command(
        name = "benchmarks/run timers",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = "Measures the writes to other entities while many timers are due.")
public final class DueTimers implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int HEAP_MEBIBYTES = 256;
    private static final long DUE_MILLIS = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();
    private static final Duration FIRING_MAX = Duration.ofMinutes(30);
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String JAR = "node/target/ringfence.jar";

    /** The stored state does not depend on these options. */
    private static final List<String> PREPARING =
            List.of(
                    "-Xms1g",
                    "-Xmx1g",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-D" + EntityLoad.OUTSTANDING_PROPERTY + "=2048");

    @Option(names = "--baseline", paramLabel = "DIR", description = "A built clone.")
    private Path baseline;

    @Option(names = "--timers", description = "Each belongs to an entity of its own.")
    private int timers = 1_000_000;

    @Option(names = "--turns", description = "How often each build fires all timers.")
    private int turns = 3;

    @Option(names = "--writes-per-second", description = "To entities without timers.")
    private int perSecond = 100;

    @Option(names = "--lead-seconds", description = "From the nodes' start until they are due.")
    private int leadSeconds = 30;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keeps the scheduled timers there, for later runs with as many.")
    private Path saved;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help, and exit.")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    private DueTimers() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new DueTimers()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (baseline != null && !Files.exists(baseline.resolve(JAR))) {
            System.err.println(baseline + " has no " + JAR + ": run its ./ringfence --version");
            return CommandLine.ExitCode.USAGE;
        }
        // The build's jar is the last entry.
        String others = CLASS_PATH.substring(0, CLASS_PATH.lastIndexOf(':') + 1);
        String older = baseline == null ? CLASS_PATH : others + baseline.resolve(JAR);
        try (var cluster = new HostCluster(Host.Application.ENTITIES, 1, NODES, HEAP_MEBIBYTES)) {
            if (saved == null) saved = Path.of(cluster.path("saved"));
            if (!Files.exists(saved)) prepare(cluster, older);
            double own = 0;
            double theirs = 0;
            for (int turn = 1; turn <= turns; turn++) {
                own += fire(cluster, CLASS_PATH, "this build");
                if (baseline == null) continue;
                theirs += fire(cluster, older, "the baseline");
                print("firing in %d turns, this build : the baseline = %.2f", turn, own / theirs);
            }
        }
        return CommandLine.ExitCode.OK;
    }

    /** Saves data directories that each turn starts from, with a snapshot of all timers. */
    private void prepare(HostCluster cluster, String classPath)
            throws IOException, InterruptedException {
        cluster.useClassPath(classPath);
        cluster.useOptions(PREPARING);
        cluster.startAll();
        int leader = leader(cluster);
        Writes writes = Writes.of(cluster.ask(leader, "wind-at " + DUE_MILLIS + " 0 " + timers));
        if (writes.failed() > 0) throw new IOException("the timers could not be scheduled");
        cluster.ask(leader, "snapshot");
        cluster.stopAll();
        Files.createDirectories(saved);
        for (int node = 0; node < NODES; node++) {
            Directories.copy(Path.of(cluster.path("r" + node)), saved.resolve("r" + node));
            cluster.wipe(node);
        }
        print("%,d timers are scheduled for the same millisecond", timers);
    }

    /** Returns the seconds from the time of the timers until the last one has fired. */
    private double fire(HostCluster cluster, String classPath, String build)
            throws IOException, InterruptedException {
        long startMillis = start(cluster, classPath);
        int node = leader(cluster);
        cluster.ask(node, "start " + timers + " " + perSecond);
        long leftMillis = startMillis - System.currentTimeMillis();
        print("  the nodes are ready, and the timers are due in %.1f s", leftMillis / 1e3);
        if (leftMillis < 2_000) throw new IOException("the nodes need more --lead-seconds");
        TimeUnit.MILLISECONDS.sleep(leftMillis - 500);
        cluster.ask(node, "figures");
        cluster.ask(node, "p99");
        while (Integer.parseInt(cluster.ask(node, "fired " + timers).get(0)) < timers) {
            if (System.currentTimeMillis() - startMillis > FIRING_MAX.toMillis()) {
                throw new IOException("some timers have not fired after " + FIRING_MAX);
            }
            TimeUnit.MILLISECONDS.sleep(250);
        }
        double seconds = (System.currentTimeMillis() - startMillis) / 1e3;
        Writes writes = Writes.of(cluster.ask(node, "stop"));
        long p99Millis = Long.parseLong(cluster.ask(node, "p99").get(0)) / 1_000;
        print(
                "%s fires them in %.1f s; meanwhile %s, and p99 is %d ms",
                build, seconds, writes.in(seconds), p99Millis);
        for (int each = 0; each < NODES; each++) cluster.wipe(each);
        return seconds;
    }

    /** Sets the nodes' clocks forward. Returns when the timers are due by the right clock. */
    private long start(HostCluster cluster, String classPath)
            throws IOException, InterruptedException {
        for (int node = 0; node < NODES; node++) {
            Directories.copy(saved.resolve("r" + node), Path.of(cluster.path("r" + node)));
        }
        long startMillis = System.currentTimeMillis() + TimeUnit.SECONDS.toMillis(leadSeconds);
        List<String> options = new ArrayList<>(Tethered.quickOptions(HEAP_MEBIBYTES));
        options.add("-Dringfence.clock-offset=" + (DUE_MILLIS - startMillis) + "ms");
        cluster.useClassPath(classPath);
        cluster.useOptions(options);
        cluster.startAll();
        return startMillis;
    }

    private static int leader(HostCluster cluster) throws IOException {
        return Integer.parseInt(cluster.ask(0, "leaders").get(0).substring(1));
    }
}
