package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.load.DelayProxy;
import io.ringfence.benchmarks.load.Directories;
import io.ringfence.benchmarks.load.Tethered;
import java.io.BufferedReader;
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
    private final String classPath;
    private final List<Process> hosts = new ArrayList<>();
    private final List<Period> turns = new ArrayList<>();

    private long failed;

    private ManyGroups(String build, int groups, String classPath) {
        this.title = build + ", groups: " + groups;
        this.groups = groups;
        this.classPath = classPath;
    }

    public static void main(String[] arguments) throws IOException {
        List<String> jars = new ArrayList<>(List.of(arguments));
        boolean delays = jars.remove("--delays");
        String own = System.getProperty("java.class.path");
        List<ManyGroups> all = new ArrayList<>();
        if (!delays) all.add(new ManyGroups("ringfence", 1, own));
        all.add(new ManyGroups("ringfence", GROUPS, own));
        for (String jar : jars) {
            if (!Files.isRegularFile(Path.of(jar))) throw new NoSuchFileException(jar);
            // This build's jar is the last on the class path, and would supply what the other
            // lacks.
            String rest = own.substring(0, own.lastIndexOf(File.pathSeparator) + 1);
            all.add(new ManyGroups(jar, GROUPS, rest + jar));
        }
        Path root = Files.createTempDirectory("ringfence-groups");
        try {
            if (delays) measureDelayed(all, root);
            else measure(all, root);
        } finally {
            all.forEach(each -> each.hosts.forEach(Process::destroy));
            all.forEach(each -> each.hosts.forEach(host -> host.onExit().join()));
            Directories.delete(root);
        }
    }

    private static void measure(List<ManyGroups> all, Path root) throws IOException {
        for (ManyGroups each : all) {
            each.warmUp(root, Optional.empty());
            each.writeThroughSnapshots();
        }
        takeTurns(all, "");
    }

    private static void measureDelayed(List<ManyGroups> all, Path root) throws IOException {
        DelayProxy proxy = new DelayProxy();
        for (ManyGroups each : all) each.warmUp(root, Optional.of(proxy));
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

    private void warmUp(Path root, Optional<DelayProxy> proxy) throws IOException {
        System.err.println("starting and warming up: " + title);
        Path directory = Files.createTempDirectory(root, "cluster");
        List<String> seeds = new ArrayList<>();
        while (seeds.size() < 3) seeds.add(OutboxCalls.freeAddress());
        for (String address : seeds) {
            int bound = port(proxy.isEmpty() ? address : OutboxCalls.freeAddress());
            if (proxy.isPresent()) proxy.get().forward(port(address), bound);
            start(directory, address, bound, seeds);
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

    private void start(Path directory, String address, int bound, List<String> seeds)
            throws IOException {
        String replica = "r" + hosts.size();
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(Tethered.memoryOptions());
        words.add("-Dakka.remote.artery.bind.port=" + bound);
        words.addAll(
                List.of("-XX:TieredStopAtLevel=1", "-cp", classPath, GroupsHost.class.getName()));
        words.addAll(List.of(replica, directory.resolve(replica).toString(), address));
        words.addAll(List.of(String.join(",", seeds), String.valueOf(groups)));
        hosts.add(new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }

    private Period load(int seconds) throws IOException {
        for (Process host : hosts) host.outputWriter().append(seconds + "\n").flush();
        double sum = 0;
        double worst = 0;
        long[] bySecond = new long[seconds];
        for (Process host : hosts) {
            String[] figures = result(host.inputReader()).split(" ", -1);
            sum += Double.parseDouble(figures[1]);
            worst = Math.max(worst, Double.parseDouble(figures[2]));
            failed += Long.parseLong(figures[3]);
            for (int i = 0; i < seconds; i++) bySecond[i] += Long.parseLong(figures[4 + i]);
        }
        return new Period(sum, worst, bySecond);
    }

    private static String result(BufferedReader output) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(GroupsHost.RESULT)) return line;
        }
        throw new IOException("a host has exited; its messages are above");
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
