package io.ringfence.benchmarks;

import io.ringfence.benchmarks.load.CommandTimes;
import io.ringfence.benchmarks.load.Figure;
import io.ringfence.benchmarks.load.Measurement;
import io.ringfence.benchmarks.load.Task;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Option;

/** What to measure, as the command line says it, and in which order. */
final class Plan {
    private static final int START_SECONDS = 20;
    private static final int SETTLE_SECONDS = 3;
    private static final int IDLE_SECONDS = 110;
    private static final int COMMANDS_SECONDS = 100;
    private static final int OPERATE_SECONDS = 30;
    private static final int FILLED_PER_SECOND = 5_000;
    private static final String BASELINE = "baseline";

    /** What there is to measure; the last three are Ringfence's alone. */
    private enum Kind {
        WRITES,
        READS,
        IDLE,
        COMMANDS,
        SIZES,
        WRK;

        /** Whoever asks them, the processes are the same. */
        boolean isOfServers() {
            return this == COMMANDS || this == IDLE || this == SIZES;
        }

        boolean isOfRingfence() {
            return this == COMMANDS || this == SIZES;
        }
    }

    /** One column. */
    private record Column(String title, Subject subject, Path home) {}

    @Option(
            names = "--systems",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "ringfence,ringfence-http,zookeeper,jraft",
            description =
                    "Of ringfence, ringfence-http, ringfence-client, ringfence-client-tls,"
                            + " zookeeper, jraft (default: ${DEFAULT-VALUE}).")
    private List<String> systems;

    @Option(
            names = "--figures",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "writes,reads,idle,commands",
            description =
                    "Of writes, reads (linearizable), idle (a node's processor time a minute after"
                            + " its start), commands (what ./ringfence get and ./ringfence demo"
                            + " take); default: all of these. Also sizes (writes, heap, backup and"
                            + " restart with --keys and --value-bytes), and wrk (writes of"
                            + " ringfence-client and of wrk at the same node).")
    private List<String> figures;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "Another clone of Ringfence, to measure right after this one.")
    private Path baseline;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "2",
            description = "How often each is started and measured (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--interleave",
            paramLabel = "N",
            description =
                    "For writes and reads on a machine whose speed changes: the systems of a round"
                            + " all run, and each load is measured N times, by turns. Those that"
                            + " wait take what idle servers take.")
    private int interleave;

    @Option(
            names = "--outstanding",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "1,64,512",
            description = "Requests under way at once (default: ${DEFAULT-VALUE}).")
    private List<Integer> outstanding;

    @Option(
            names = "--warm-up-seconds",
            paramLabel = "S",
            defaultValue = "60",
            description = "Load before anything is measured (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "8",
            description = "How long each load is measured (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "10000",
            description = "How many keys (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(
            names = "--value-bytes",
            paramLabel = "B",
            defaultValue = "100",
            description = "The size of each value (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    /**
     * All runs in their order: each figure of all systems, one after the other, then the next
     * round.
     *
     * @param benchmarks the directory of the built modules
     * @throws IllegalArgumentException when an option makes no sense, with what would
     */
    List<Turn> turns(Path benchmarks) {
        require(rounds >= 0, "--rounds", "0 or more");
        require(outstanding.stream().allMatch(n -> n > 0), "--outstanding", "1 or more");
        require(warmUpSeconds >= 0, "--warm-up-seconds", "0 or more");
        require(seconds > 0, "--seconds", "1 or more");
        require(keys > 0, "--keys", "1 or more");
        require(valueBytes > 0, "--value-bytes", "1 or more");
        List<Kind> kinds = figures.stream().map(Plan::kind).toList();
        require(interleave >= 0, "--interleave", "0 or more");
        require(
                interleave == 0 || List.of(Kind.WRITES, Kind.READS).containsAll(kinds),
                "--figures",
                "of writes and reads with --interleave");
        List<Column> columns = columns(benchmarks.getParent());
        List<Turn> turns = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            for (Kind kind : kinds) {
                for (Column column : columns) {
                    if (kind.isOfServers() && column.subject().isOnlyAnotherClient()) continue;
                    if (kind.isOfRingfence() && !column.subject().isRingfence()) continue;
                    if (kind == Kind.WRK && !column.subject().isClientLibrary()) continue;
                    Path directory = benchmarks.resolve("target/runs/" + turns.size());
                    turns.add(turn(kind, column, directory));
                }
            }
        }
        return turns;
    }

    /** How many turns that follow one another run at the same time. */
    int together(Path benchmarks) {
        return interleave == 0 ? 1 : columns(benchmarks.getParent()).size();
    }

    /** Of all columns that a table may have, in order. */
    List<String> titles() {
        List<String> titles = new ArrayList<>();
        for (Subject subject : Subject.values()) {
            titles.add(subject.title());
            if (subject.isRingfence()) titles.add(baselineTitle(subject));
        }
        return titles;
    }

    private Turn turn(Kind kind, Column column, Path directory) {
        if (kind == Kind.COMMANDS) {
            List<String> arguments = List.of(column.home().toString(), directory.toString());
            return turn(column, CommandTimes.class, arguments, COMMANDS_SECONDS);
        }
        List<Integer> periods =
                outstanding.stream()
                        .flatMap(n -> Collections.nCopies(Math.max(1, interleave), n).stream())
                        .toList();
        Task task =
                new Task(
                        column.subject().peer(),
                        Figure.valueOf(kind.name()),
                        periods,
                        interleave > 0,
                        warmUpSeconds,
                        seconds,
                        keys,
                        valueBytes,
                        directory);
        int each =
                kind == Kind.WRK ? 2 * Measurement.WRK_PAIRS * seconds : SETTLE_SECONDS + seconds;
        int load = warmUpSeconds + periods.size() * each;
        int duration = kind == Kind.IDLE ? IDLE_SECONDS : START_SECONDS + load;
        if (kind == Kind.SIZES) duration += OPERATE_SECONDS + keys / FILLED_PER_SECOND;
        return turn(column, Measurement.class, task.words(), duration);
    }

    private static Turn turn(Column column, Class<?> main, List<String> arguments, int seconds) {
        return new Turn(column.title(), column.subject(), column.home(), main, arguments, seconds);
    }

    private List<Column> columns(Path home) {
        List<Column> columns = new ArrayList<>();
        for (String system : systems) {
            Subject subject = Subject.of(system);
            columns.add(new Column(subject.title(), subject, home));
            if (baseline == null || !subject.isRingfence()) continue;
            Path other = baseline.toAbsolutePath().normalize();
            require(
                    Files.exists(other.resolve("node/target/ringfence.jar")),
                    "--baseline",
                    "a clone of Ringfence whose jar is built: run its ./ringfence once");
            columns.add(new Column(baselineTitle(subject), subject, other));
        }
        return columns;
    }

    private static String baselineTitle(Subject subject) {
        return subject.title().replace(Subject.RINGFENCE.title(), BASELINE);
    }

    private static Kind kind(String name) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.name().toLowerCase().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> refusal("--figures", "of writes, reads, idle, commands, sizes, wrk"));
    }

    private static void require(boolean holds, String option, String wanted) {
        if (!holds) throw refusal(option, wanted);
    }

    private static IllegalArgumentException refusal(String option, String wanted) {
        return new IllegalArgumentException(option + " has to be " + wanted);
    }
}
