package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.load.DelayProxy;
import io.ringfence.benchmarks.load.Tethered;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The writes of 24 busy groups and of one, with 576 outstanding in all. Three hosts with the quick
 * compiler run the replicas and the load. Each cluster writes until its groups have taken their
 * first snapshots. Then all clusters take turns. The arguments are other builds of {@code
 * ringfence.jar}, which run 24 groups too. With {@code --delays}, proxies delay the messages
 * between the nodes instead.
 */
public final class ManyGroups {
    private static final int GROUPS = 24;
    private static final int NODES = 3;
    private static final int OUTSTANDING_PER_NODE = 192;
    private static final int HEAP_MEBIBYTES = 1_024;
    private static final int WARM_UP_SECONDS = 15;
    private static final int SNAPSHOT_ENTRIES = 10_000;
    private static final int AFTER_SNAPSHOTS_SECONDS = 20;
    private static final int WINDOW_SECONDS = 3;
    private static final int TURN_SECONDS = 3;
    private static final int TURNS = 5;
    private static final List<Integer> ROUND_TRIPS_MILLIS = List.of(20, 100);

    /** One period of load, on all hosts together. */
    private record Period(double perSecond, double p99Millis, long[] bySecond) {
        /** The writes of the slowest window, relative to those of the median window. */
        double slowestShare() {
            long[] windows =
                    IntStream.rangeClosed(0, bySecond.length - WINDOW_SECONDS)
                            .mapToLong(i -> Arrays.stream(bySecond, i, i + WINDOW_SECONDS).sum())
                            .sorted()
                            .toArray();
            return (double) windows[0] / windows[windows.length / 2];
        }
    }

    private final String title;
    private final int groups;
    private final HostCluster cluster;
    private final List<Period> turns = new ArrayList<>();

    private long failed;

    private ManyGroups(String build, int groups, String classPath) throws IOException {
        this.title = build + ", groups: " + groups;
        this.groups = groups;
        this.cluster = new HostCluster(Host.Application.GROUPS, groups, NODES, HEAP_MEBIBYTES);
        List<String> options = new ArrayList<>(Tethered.memoryOptions());
        options.add("-XX:TieredStopAtLevel=1");
        cluster.useOptions(options);
        cluster.useClassPath(classPath);
    }

    public static void main(String[] arguments) throws IOException {
        List<String> jars = new ArrayList<>(List.of(arguments));
        boolean delays = jars.remove("--delays");
        String own = System.getProperty("java.class.path");
        for (String jar : jars) {
            if (!Files.isRegularFile(Path.of(jar))) throw new NoSuchFileException(jar);
        }
        List<ManyGroups> all = new ArrayList<>();
        if (!delays) all.add(new ManyGroups("ringfence", 1, own));
        all.add(new ManyGroups("ringfence", GROUPS, own));
        for (String jar : jars) {
            // This build's jar is the last on the class path, and would supply what the other
            // lacks.
            String rest = own.substring(0, own.lastIndexOf(File.pathSeparator) + 1);
            all.add(new ManyGroups(jar, GROUPS, rest + jar));
        }

        try {
            if (delays) measureDelayed(all);
            else measure(all);
        } finally {
            for (ManyGroups each : all) each.cluster.close();
        }
    }

    private static void measure(List<ManyGroups> all) throws IOException {
        for (ManyGroups each : all) {
            each.warmUp(Optional.empty());
            each.writeThroughSnapshots();
        }
        takeTurns(all, "");
    }

    private static void measureDelayed(List<ManyGroups> all) throws IOException {
        DelayProxy proxy = new DelayProxy();
        for (ManyGroups each : all) each.warmUp(Optional.of(proxy));
        for (int millis : ROUND_TRIPS_MILLIS) {
            proxy.delay(Duration.ofMillis(millis).dividedBy(2));
            takeTurns(all, "round trip + " + millis + " ms, ");
        }
    }

    private static void takeTurns(List<ManyGroups> all, String heading) throws IOException {
        all.forEach(each -> each.turns.clear());
        for (int turn = 0; turn < TURNS; turn++) {
            System.err.println(heading + "turn " + (turn + 1) + " of " + TURNS);
            for (ManyGroups each : all) each.turns.add(each.load(TURN_SECONDS));
        }
        all.forEach(each -> System.out.println(heading + each));
    }

    private void warmUp(Optional<DelayProxy> proxy) throws IOException {
        System.err.println("starting and warming up: " + title);
        for (int node = 0; node < NODES; node++) {
            int port = port(cluster.address(node));
            int bound = proxy.isEmpty() ? port : port(OutboxCalls.freeAddress());
            if (proxy.isPresent()) proxy.get().forward(port, bound);
            cluster.start(node, "-Dakka.remote.artery.bind.port=" + bound);
        }
        load(WARM_UP_SECONDS);
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    private void writeThroughSnapshots() throws IOException {
        double perSecond = load(WINDOW_SECONDS).perSecond();
        int dueSeconds = (int) (groups * SNAPSHOT_ENTRIES / perSecond) - WARM_UP_SECONDS;
        int seconds = Math.max(0, dueSeconds) + AFTER_SNAPSHOTS_SECONDS;
        System.err.println("writing for " + seconds + " s, through the first snapshots");
        System.out.printf(
                Locale.ROOT,
                "%s: the slowest %d s had %.2f of the median writes%n",
                title,
                WINDOW_SECONDS,
                load(seconds).slowestShare());
    }

    private Period load(int seconds) throws IOException {
        double sum = 0;
        double worst = 0;
        long[] bySecond = new long[seconds];
        for (List<String> figures :
                cluster.askAll("load-groups " + seconds + " " + OUTSTANDING_PER_NODE)) {
            sum += Double.parseDouble(figures.get(0));
            worst = Math.max(worst, Double.parseDouble(figures.get(1)));
            failed += Long.parseLong(figures.get(2));
            for (int i = 0; i < seconds; i++) bySecond[i] += Long.parseLong(figures.get(3 + i));
        }
        return new Period(sum, worst, bySecond);
    }

    private double median(ToDoubleFunction<Period> figure) {
        return turns.stream().mapToDouble(figure).sorted().toArray()[TURNS / 2];
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s: %,.0f writes a second, p99 %.0f ms, %d failed; turns: %s",
                title,
                median(Period::perSecond),
                median(Period::p99Millis),
                failed,
                turns.stream().map(each -> Math.round(each.perSecond())).toList());
    }
}
