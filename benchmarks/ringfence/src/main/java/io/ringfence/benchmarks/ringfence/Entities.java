package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.ringfence.EntitiesCluster.Kill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code benchmarks/run entities}. The README describes its parts. */
@Command(
        name = "benchmarks/run entities",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = "Measures large states of entities on three nodes.")
public final class Entities implements Callable<Integer> {
    private static final int HEAP_MEBIBYTES = 256;
    private static final int LARGE_HEAP_MEBIBYTES = 4_096;
    private static final long START_NANOS = System.nanoTime();
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String JAR = "node/target/ringfence.jar";

    /** In the order in which they run. */
    private enum Part {
        SMALL,
        MILLION,
        FULL,
        STEADY,
        SCALE,
        KILLS,
        SPLIT,
        STOPPED,
        WIPED,
        TIMERS,
        IDLE,
        SHARDING
    }

    private interface Preparation {
        void of(EntitiesCluster cluster) throws IOException, InterruptedException;
    }

    record Writes(long done, long failed, long longestMillis) {
        static final Writes NONE = new Writes(0, 0, 0);

        static Writes of(List<String> words) {
            if (!words.get(1).equals("0")) {
                print("  a write failed: %s", String.join(" ", words.subList(3, words.size())));
            }
            return new Writes(
                    Long.parseLong(words.get(0)),
                    Long.parseLong(words.get(1)),
                    Long.parseLong(words.get(2)));
        }

        Writes plus(Writes other) {
            return new Writes(
                    done + other.done,
                    failed + other.failed,
                    Math.max(longestMillis, other.longestMillis));
        }

        String in(double seconds) {
            return String.format(
                    Locale.ROOT,
                    "%,.0f writes a second, %d failed, the longest took %d ms",
                    done / seconds,
                    failed,
                    longestMillis);
        }
    }

    @Parameters(
            paramLabel = "PART",
            description = "Of ${COMPLETION-CANDIDATES}, in any case. Without one, all run.")
    private List<Part> parts;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "A built clone, for small, million and full.")
    private Path baseline;

    @Option(names = "--small-entities", description = "For small.")
    private int smallKeys = 10_000;

    @Option(names = "--million-entities", description = "For million.")
    private int millionKeys = 1_000_000;

    @Option(names = "--entities", description = "For all parts that have no number of their own.")
    private int keys = 5_000_000;

    @Option(names = "--large-entities", description = "For scale, kills, stopped and wiped.")
    private int largeKeys = 30_000_000;

    @Option(names = "--idle-entities", description = "For idle, whose entities have 4 KB.")
    private int idleKeys = 2_500_000;

    @Option(
            names = "--warm-up-writes",
            description = "The random writes after the restore of --entities.")
    private int warmUpWrites = 1_000_000;

    @Option(names = "--large-warm-up-writes", description = "The same for --large-entities.")
    private int largeWarmUpWrites = 5_000_000;

    @Option(
            names = "--warm-up-seconds",
            description = "The load on new JVMs before their writes count.")
    private int warmUpSeconds = 20;

    @Option(names = "--seconds", description = "The duration of full, steady, idle and sharding.")
    private int seconds = 600;

    @Option(
            names = "--baseline-seconds",
            description = "The baseline's load in full, if it is not --seconds.")
    private Integer baselineSeconds;

    @Option(names = "--turns", description = "For small, million and scale.")
    private int turns = 4;

    @Option(names = "--turn-seconds", description = "The load of one cluster in one turn.")
    private int turnSeconds = 30;

    @Option(
            names = "--kills",
            description = "Of each cluster. Single failovers differ by a factor of five.")
    private int kills = 21;

    @Option(names = "--stopped-seconds", description = "How long the follower is stopped.")
    private int stoppedSeconds = 300;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help, and exit.")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    /** The clusters that several parts share; null while they do not run. */
    private EntitiesCluster usual;

    private EntitiesCluster large;

    private Entities() {}

    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new Entities())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (baseline != null && !Files.exists(baseline.resolve(JAR))) {
            System.err.println(baseline + " has no " + JAR + ": run its ./ringfence --version");
            return CommandLine.ExitCode.USAGE;
        }
        Set<Part> chosen = parts == null ? EnumSet.allOf(Part.class) : EnumSet.copyOf(parts);
        int code = CommandLine.ExitCode.OK;
        try {
            for (Part part : chosen) {
                print("## %s", part.name().toLowerCase(Locale.ROOT));
                if (part.compareTo(Part.SPLIT) > 0) closeUsual();
                if (part.compareTo(Part.WIPED) > 0) closeLarge();
                try {
                    measure(part);
                } catch (IOException e) {
                    print("this part has failed: %s", e.getMessage());
                    code = CommandLine.ExitCode.SOFTWARE;
                }
            }
        } finally {
            closeUsual();
            closeLarge();
        }
        return code;
    }

    private void measure(Part part) throws IOException, InterruptedException {
        switch (part) {
            case SMALL -> besideBaseline(smallKeys, HEAP_MEBIBYTES, EntitiesCluster::fill);
            case MILLION ->
                    besideBaseline(millionKeys, LARGE_HEAP_MEBIBYTES, each -> each.restore(0));
            case FULL -> full();
            case STEADY -> load(usual(), 1_000, seconds);
            case SCALE -> inTurns(List.of(large(), usual()));
            case KILLS -> compareKills(large(), usual());
            case SPLIT -> usual().split(4);
            case STOPPED -> large().stopFollower(stoppedSeconds);
            case WIPED -> large().wipeFollower();
            case TIMERS -> prepare(false, keys, HEAP_MEBIBYTES, EntitiesCluster::timers).close();
            case IDLE ->
                    prepare(false, idleKeys, HEAP_MEBIBYTES, each -> each.idle(4_000, seconds))
                            .close();
            case SHARDING -> sharding();
        }
    }

    private EntitiesCluster prepare(
            boolean ofBaseline, int count, int heapMebibytes, Preparation preparation)
            throws IOException, InterruptedException {
        // The build's jar is the last entry.
        String classPath =
                ofBaseline
                        ? CLASS_PATH.substring(0, CLASS_PATH.lastIndexOf(':') + 1)
                                + baseline.resolve(JAR)
                        : CLASS_PATH;
        EntitiesCluster cluster =
                new EntitiesCluster(
                        ofBaseline ? " of the baseline" : "", classPath, count, heapMebibytes);
        try {
            preparation.of(cluster);
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private EntitiesCluster usual() throws IOException, InterruptedException {
        if (usual == null) {
            usual = prepare(false, keys, HEAP_MEBIBYTES, each -> each.restore(warmUpWrites));
        }
        return usual;
    }

    private EntitiesCluster large() throws IOException, InterruptedException {
        if (large == null) {
            large =
                    prepare(
                            false,
                            largeKeys,
                            HEAP_MEBIBYTES,
                            each -> each.restore(largeWarmUpWrites));
        }
        return large;
    }

    private void closeUsual() throws IOException {
        if (usual != null) usual.close();
        usual = null;
    }

    private void closeLarge() throws IOException {
        if (large != null) large.close();
        large = null;
    }

    private void besideBaseline(int count, int heapMebibytes, Preparation preparation)
            throws IOException, InterruptedException {
        try (EntitiesCluster own = prepare(false, count, heapMebibytes, preparation);
                EntitiesCluster other =
                        baseline == null
                                ? null
                                : prepare(true, count, heapMebibytes, preparation)) {
            inTurns(other == null ? List.of(own) : List.of(own, other));
        }
    }

    /** Sums up the turns, because a median would leave out those with snapshots. */
    private void inTurns(List<EntitiesCluster> clusters) throws IOException, InterruptedException {
        Writes[] sums = {Writes.NONE, Writes.NONE};
        double[] spent = new double[2];
        for (EntitiesCluster each : clusters) {
            each.load(0, warmUpSeconds);
            each.awaitQuiet();
        }
        for (int turn = 1; turn <= turns; turn++) {
            for (int i = 0; i < clusters.size(); i++) {
                long startNanos = System.nanoTime();
                sums[i] = sums[i].plus(clusters.get(i).load(0, turnSeconds));
                spent[i] += secondsSince(startNanos);
                print("%s, in %d turns: %s", clusters.get(i), turn, sums[i].in(spent[i]));
                clusters.get(i).awaitQuiet();
            }
            if (clusters.size() == 1) continue;
            double ratio = (sums[0].done() / spent[0]) / (sums[1].done() / spent[1]);
            print("writes, %s : %s = %.2f", clusters.get(0), clusters.get(1), ratio);
        }
    }

    /** The baseline has no levels, so it needs no writes to shape them. */
    private void full() throws IOException, InterruptedException {
        usual().load(0, warmUpSeconds);
        double own = load(usual(), 0, seconds);
        if (baseline == null) return;
        try (EntitiesCluster other = prepare(true, keys, HEAP_MEBIBYTES, each -> each.restore(0))) {
            other.load(0, warmUpSeconds);
            double theirs = load(other, 0, baselineSeconds == null ? seconds : baselineSeconds);
            print("writes, %s : %s = %.2f", usual(), other, own / theirs);
        }
    }

    /** Returns the writes a second. */
    private static double load(EntitiesCluster cluster, int perSecond, int length)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Writes writes = cluster.load(perSecond, length);
        double spent = secondsSince(startNanos);
        print("%s, for %d s: %s", cluster, length, writes.in(spent));
        return writes.done() / spent;
    }

    private void compareKills(EntitiesCluster many, EntitiesCluster few)
            throws IOException, InterruptedException {
        many.snapshot();
        few.snapshot();
        List<Kill> ofMany = new ArrayList<>();
        List<Kill> ofFew = new ArrayList<>();
        for (int turn = 0; turn < kills; turn++) {
            ofFew.add(few.killLeader());
            ofMany.add(many.killLeader());
            compare("failover", ofMany, ofFew, Kill::failoverSeconds);
            compare("restart", ofMany, ofFew, Kill::restartSeconds);
        }
    }

    private void compare(
            String what, List<Kill> many, List<Kill> few, Function<Kill, Double> figure) {
        double ofMany = Partitions.median(many.stream().map(figure).toList());
        double ofFew = Partitions.median(few.stream().map(figure).toList());
        print(
                "%s, median of %d, %,d : %,d entities: %.2f s : %.2f s = %.2f",
                what, many.size(), largeKeys, keys, ofMany, ofFew, ofMany / ofFew);
    }

    /** Sharding has a class path of its own. */
    private void sharding() throws IOException, InterruptedException {
        Process run =
                new ProcessBuilder(
                                System.getProperty("benchmarks.directory") + "/run",
                                "--systems=sharding-passivation",
                                "--figures=writes",
                                "--rounds=1",
                                "--outstanding=512",
                                "--keys=" + keys,
                                "--value-bytes=" + EntityLoad.VALUE_BYTES,
                                "--warm-up-seconds=" + warmUpSeconds,
                                "--warm-up-seconds-max=" + warmUpSeconds,
                                "--seconds=" + seconds)
                        .inheritIO()
                        .start();
        if (run.waitFor() != 0) throw new IOException("the run ended with " + run.exitValue());
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Each line starts with the seconds since the start. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is in a library that we do not use
    static void print(String format, Object... values) {
        String line = String.format(Locale.ROOT, format, values);
        System.out.printf(Locale.ROOT, "%5.0f s  %s%n", secondsSince(START_NANOS), line);
    }
}
