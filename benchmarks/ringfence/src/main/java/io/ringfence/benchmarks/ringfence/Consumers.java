package io.ringfence.benchmarks.ringfence;

import static io.ringfence.benchmarks.ringfence.Entities.print;
import static io.ringfence.benchmarks.ringfence.Entities.secondsSince;

import io.ringfence.benchmarks.load.ReadModel;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code benchmarks/run consumers}. The README describes it. */
@Command(
        name = "benchmarks/run consumers",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = "Measures what waiting and kept events cost, and how fast they are read.")
public final class Consumers implements Callable<Integer> {
    private static final String PROJECTION = "io.ringfence.benchmarks.sharding.ProjectionRebuild";
    private static final List<String> KINDS = List.of("plain", "waiting", "kept");

    private enum Part {
        WRITES,
        CATCHUP,
        LIVE,
        RESTART,
        REBUILD
    }

    interface Turn {
        double measure() throws IOException, InterruptedException, SQLException;
    }

    @Parameters(paramLabel = "PART", description = "writes, catchup, live, restart or rebuild.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(names = "--events", description = "How many wait for catchup, live and restart.")
    private int events = 5_000_000;

    @Option(names = "--rebuilt-events", description = "Is rounded down to a multiple of 100.")
    private int rebuiltEvents = 500_000;

    @Option(names = "--turns", description = "Of each side of a ratio.")
    private int turns = 4;

    @Option(names = "--turn-seconds", description = "Of writes, catchup and live.")
    private int seconds = 5;

    @Option(names = "--warm-up-seconds", description = "Of writes.")
    private int warmUpSeconds = 75;

    @Option(names = "--akka-class-path", description = "Of the module sharding.")
    private String akkaClassPath =
            "%1$s/sharding/target/classes:%1$s/sharding/target/lib/*"
                    .formatted(System.getProperty("benchmarks.directory"));

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help, and exit.")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    private Consumers() {}

    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new Consumers())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        print("measuring %s", parts);
        if (!parts.equals(Set.of(Part.REBUILD))) {
            try (ConsumerCluster cluster = new ConsumerCluster()) {
                cluster.start();
                withBacklog(cluster);
            }
        }
        if (parts.contains(Part.REBUILD)) rebuild();
        return CommandLine.ExitCode.OK;
    }

    private void withBacklog(ConsumerCluster cluster)
            throws IOException, InterruptedException, SQLException {
        for (String kind : KINDS) cluster.create(kind);
        long startNanos = System.nanoTime();
        for (int turn = 0; secondsSince(startNanos) < warmUpSeconds; turn++) {
            cluster.writes(KINDS.get(turn % KINDS.size()), 1);
        }
        boolean needsRate = parts.contains(Part.WRITES) || parts.contains(Part.CATCHUP);
        double perSecond = needsRate ? writes(cluster) : 0;
        if (Collections.disjoint(parts, Set.of(Part.CATCHUP, Part.LIVE, Part.RESTART))) return;

        cluster.fill("waiting", events - cluster.waiting());
        cluster.snapshot();
        print("%,d events wait", cluster.waiting());
        if (parts.contains(Part.CATCHUP)) catchUp(cluster, perSecond);
        if (parts.contains(Part.LIVE)) live(cluster);
        if (parts.contains(Part.RESTART)) restart(cluster);
    }

    /** Returns the writes a second without a consumer. */
    private double writes(ConsumerCluster cluster)
            throws IOException, InterruptedException, SQLException {
        double[] rates =
                inTurns(
                        "writes a second: without, consumers down, retention",
                        () -> cluster.writes("plain", seconds),
                        () -> cluster.writes("waiting", seconds),
                        () -> cluster.writes("kept", seconds));
        print("writes while consumers are down : without = %.2f", rates[1] / rates[0]);
        print("writes with a retention : without = %.2f", rates[2] / rates[0]);
        return rates[0];
    }

    private void catchUp(ConsumerCluster cluster, double writesPerSecond)
            throws IOException, InterruptedException, SQLException {
        // Warms up.
        cluster.catchUp("batches", seconds);
        cluster.catchUp("each", seconds);
        double[] rates =
                inTurns(
                        "events a second: batches, each",
                        () -> cluster.catchUp("batches", seconds),
                        () -> cluster.catchUp("each", seconds));
        print("catching up with batches : writes = %.2f", rates[0] / writesPerSecond);
        print("catching up with each : writes = %.2f", rates[1] / writesPerSecond);
    }

    private void live(ConsumerCluster cluster)
            throws IOException, InterruptedException, SQLException {
        // Warms up.
        cluster.live(true, seconds);
        double[] millis =
                inTurns(
                        "p99 in ms: without, while catching up",
                        () -> cluster.live(false, seconds),
                        () -> cluster.live(true, seconds));
        print("p99 while catching up : without = %.2f", millis[1] / millis[0]);
    }

    /** The other cluster has as many entities, and no event that is waiting or kept. */
    private void restart(ConsumerCluster cluster)
            throws IOException, InterruptedException, SQLException {
        try (ConsumerCluster none = new ConsumerCluster()) {
            none.start();
            none.createValues(KINDS.size() * ReadModel.ENTITIES);
            none.snapshot();
            cluster.snapshot();
            double[] times =
                    inTurns("restart in s: none, waiting", none::restart, cluster::restart);
            print("a restart with waiting events : with none = %.2f", times[1] / times[0]);
        }
    }

    /** Akka's process starts the database, which has its journal and the read model. */
    private void rebuild() throws IOException, InterruptedException, SQLException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        rebuiltEvents -= rebuiltEvents % ReadModel.EVENTS_PER_DECISION;
        String count = String.valueOf(rebuiltEvents);
        Process akka =
                new ProcessBuilder(
                                java, ConsumerCluster.HEAP, "-cp", akkaClassPath, PROJECTION, count)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        try (ConsumerCluster cluster = new ConsumerCluster()) {
            String url = line(akka);
            try (Connection sql = DriverManager.getConnection(url)) {
                ReadModel.empty(sql);
                cluster.start("-D" + ConsumerLoad.DATABASE_PROPERTY + "=" + url);
                cluster.fill("kept", rebuiltEvents);
                cluster.ask("written " + count);
                cluster.snapshot();
                compareRebuilds(cluster, akka, sql);
            }
        } finally {
            akka.getOutputStream().close();
            akka.waitFor();
        }
    }

    private void compareRebuilds(ConsumerCluster cluster, Process akka, Connection sql)
            throws IOException, InterruptedException, SQLException {
        Set<String> digests = new HashSet<>(Set.of(ReadModel.digest(sql)));
        Turn ours =
                () -> {
                    cluster.ask("rewind");
                    ReadModel.empty(sql);
                    long startNanos = System.nanoTime();
                    cluster.ask("rebuild " + rebuiltEvents);
                    double rate = rebuiltEvents / secondsSince(startNanos);
                    digests.add(ReadModel.digest(sql));
                    return rate;
                };
        Turn theirs =
                () -> {
                    ReadModel.empty(sql);
                    akka.outputWriter().append("rebuild\n").flush();
                    double rate = rebuiltEvents / Double.parseDouble(line(akka));
                    digests.add(ReadModel.digest(sql));
                    return rate;
                };
        // Warms up.
        theirs.measure();
        ours.measure();
        double[] rates = inTurns("rows a second: Akka Projections, Ringfence", theirs, ours);
        if (digests.size() > 1) throw new IOException("the read models differ: " + digests);
        print("  each rebuild wrote %s", digests.iterator().next());
        print("a rebuild : Akka Projections = %.2f", rates[1] / rates[0]);
    }

    private static String line(Process akka) throws IOException {
        String line = akka.inputReader().readLine();
        if (line == null) throw new IOException("the process of Akka Projections has exited");
        return line;
    }

    private double[] inTurns(String what, Turn... sides)
            throws IOException, InterruptedException, SQLException {
        return inTurns(turns, what, sides);
    }

    /** The mean of each side. Every other turn has the opposite order, which cancels a drift. */
    static double[] inTurns(int turns, String what, Turn... sides)
            throws IOException, InterruptedException, SQLException {
        List<Integer> order = new ArrayList<>(IntStream.range(0, sides.length).boxed().toList());
        double[] means = new double[sides.length];
        for (int turn = 1; turn <= turns; turn++) {
            Object[] figures = new Object[sides.length];
            for (int side : order) {
                double figure = sides[side].measure();
                figures[side] = figure;
                means[side] += figure / turns;
            }
            print("  " + what + ":" + " %,.1f".repeat(sides.length), figures);
            Collections.reverse(order);
        }
        return means;
    }
}
