package io.ringfence.benchmarks;

import io.ringfence.benchmarks.load.CommandTimes;
import io.ringfence.benchmarks.load.FailoverTimes;
import io.ringfence.benchmarks.load.Figure;
import io.ringfence.benchmarks.load.Measurement;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.benchmarks.load.Task;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** The measurements that the command line selects, and their order. */
final class Plan {
    private static final int START_SECONDS = 20;

    private static final int IDLE_SECONDS = 110;
    private static final int COMMANDS_SECONDS = 60;
    private static final int OPERATE_SECONDS = 70;
    private static final int RESTART_SECONDS = 15;
    private static final int FILLED_PER_SECOND = 20_000;
    private static final String JAR = "node/target/ringfence.jar";
    private static final String BASELINE = "baseline";

    /** The kinds of measurement. Those from {@code COMMANDS} on apply only to Ringfence. */
    private enum Kind {
        WRITES,
        MIXED,
        READS,
        IDLE,
        PAUSES,
        COMMANDS,
        SIZES,
        WRK,
        DELAYS,
        FAILOVER;

        /** Whether the result depends only on the servers, and not on the client. */
        boolean isOfServers() {
            return this == COMMANDS || this == IDLE || this == SIZES;
        }

        boolean isOfRingfence() {
            return this == COMMANDS || this == SIZES;
        }
    }

    private record Column(String title, Subject subject, Path home) {}

    @Option(
            names = "--systems",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "ringfence,ringfence-http,jraft",
            description =
                    "Of ringfence, ringfence-http, ringfence-client, ringfence-client-tls,"
                            + " ringfence-events, ringfence-sessions, ringfence-entities,"
                            + " ringfence-partitions, ringfence-accounts, ringfence-delayed,"
                            + " sharding, sharding-passivation, sharding-accounts,"
                            + " sharding-recovery, jraft (default: ${DEFAULT-VALUE}).")
    private List<String> systems;

    @Option(
            names = "--figures",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "writes,reads,idle,commands",
            description =
                    "Of writes, reads (linearizable), idle (a node's CPU time a minute after its"
                        + " start), commands (what ./ringfence demo, bench write and get take);"
                        + " default: all of these. Also mixed (writes to the first of"
                        + " --value-bytes, beside eight writers to the last), sizes (writes, heap,"
                        + " backup and restart with --keys and --value-bytes), wrk (writes of"
                        + " ringfence-client and of wrk at the same node), delays (writes of"
                        + " ringfence-delayed with longer round trips between the nodes), pauses"
                        + " (the time without writes after kill -9 of each node, for sharding and"
                        + " entities), and failover (the first write after kill -9 of the leader,"
                        + " and the number of elections).")
    private List<String> figures;

    @Option(
            names = "--baseline",
            paramLabel = "LIST",
            split = ",",
            description =
                    "Other clones of Ringfence, to measure right after this one. Of several, the"
                            + " names of the directories are the titles of the columns.")
    private List<Path> baselines = List.of();

    @Option(
            names = "--jars",
            paramLabel = "LIST",
            split = ",",
            description =
                    "For failover: other builds of ringfence.jar, to measure in turns with this"
                            + " one. Their file names are the titles of their columns.")
    private List<Path> jars = List.of();

    @Option(
            names = "--kills",
            paramLabel = "N",
            defaultValue = "4",
            description =
                    "For failover: kills of young JVMs in each round (default: ${DEFAULT-VALUE}).")
    private int kills;

    @Option(
            names = "--warm-kills",
            paramLabel = "N",
            defaultValue = "4",
            description =
                    "For failover: further kills, each after --warm-up-seconds of load (default:"
                            + " ${DEFAULT-VALUE}).")
    private int warmKills;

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
                    "For writes, mixed and reads, if the machine's speed changes: a round's systems"
                            + " all run, and each load is measured N times, by turns. Those that"
                            + " wait take what idle servers take.")
    private int interleave;

    @Option(
            names = "--outstanding",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "1,64,512",
            description = "Number of requests in flight (default: ${DEFAULT-VALUE}).")
    private List<Integer> outstanding;

    @Option(
            names = "--warm-up-seconds",
            paramLabel = "S",
            defaultValue = "60",
            description =
                    "The shortest load before anything is measured. It continues until the"
                            + " compilers are quiet (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(
            names = "--warm-up-seconds-max",
            paramLabel = "S",
            defaultValue = "300",
            description = "How long to wait for quiet compilers (default: ${DEFAULT-VALUE}).")
    private int warmUpSecondsMax;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "8",
            description = "How long each load is measured (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--keys",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "" + Task.USUAL_KEYS,
            description =
                    "How many keys; each number is a run of its own (default: ${DEFAULT-VALUE}).")
    private List<Integer> keys;

    @Option(
            names = "--value-bytes",
            paramLabel = "LIST",
            split = ",",
            defaultValue = "" + Task.USUAL_VALUE_BYTES,
            description =
                    "The size of each value or account. Several sizes share the servers, and each"
                            + " has its own keys (default: ${DEFAULT-VALUE}).")
    private List<Integer> valueBytes;

    @Option(
            names = "--servers",
            paramLabel = "N",
            defaultValue = "" + Site.SERVERS,
            description =
                    "3, or 1 for the writes and reads of accounts (default: ${DEFAULT-VALUE}).")
    private int servers;

    /**
     * All runs in order. Each round measures each figure for all systems in sequence.
     *
     * @param benchmarks the directory of the built modules
     * @throws IllegalArgumentException if an option is invalid; the message gives the valid values
     */
    List<Turn> turns(Path benchmarks) {
        require(rounds >= 0, "--rounds", "0 or more");
        require(outstanding.stream().allMatch(n -> n > 0), "--outstanding", "1 or more");
        require(warmUpSeconds >= 0, "--warm-up-seconds", "0 or more");
        require(warmUpSecondsMax >= 0, "--warm-up-seconds-max", "0 or more");
        require(seconds > 0, "--seconds", "1 or more");
        require(keys.stream().allMatch(n -> n > 0), "--keys", "1 or more");
        require(valueBytes.stream().allMatch(n -> n > 0), "--value-bytes", "1 or more");
        require(kills > 0, "--kills", "1 or more");
        require(warmKills >= 0, "--warm-kills", "0 or more");
        require(jars.stream().allMatch(Files::isRegularFile), "--jars", "files that exist");
        List<Kind> kinds = figures.stream().map(Plan::kind).toList();
        require(interleave >= 0, "--interleave", "0 or more");
        boolean onlyRequests = List.of(Kind.WRITES, Kind.MIXED, Kind.READS).containsAll(kinds);
        require(
                onlyRequests || (interleave == 0 && valueBytes.size() == 1),
                "--figures",
                "of writes, mixed and reads with --interleave or several --value-bytes");
        List<Column> columns = columns(benchmarks.getParent());
        boolean accounts = columns.stream().allMatch(column -> column.subject().hasAccounts());
        require(
                servers == Site.SERVERS || (servers == 1 && accounts && onlyRequests),
                "--servers",
                "3, or 1 for the writes and reads of accounts");
        List<Turn> turns = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            for (Kind kind : kinds) {
                if (kind == Kind.FAILOVER) {
                    addFailovers(turns, benchmarks);
                    continue;
                }
                for (Column column : columns) {
                    if (kind.isOfServers() && column.subject().isOnlyAnotherClient()) continue;
                    if (kind.isOfRingfence() && !column.subject().isRingfence()) continue;
                    if (kind == Kind.WRK && !column.subject().isClientLibrary()) continue;
                    if (kind == Kind.DELAYS && column.subject() != Subject.RINGFENCE_DELAYED) {
                        continue;
                    }
                    for (int size : keys) {
                        Path directory = benchmarks.resolve("target/runs/" + turns.size());
                        turns.add(turn(kind, column, size, directory));
                    }
                }
            }
        }
        return turns;
    }

    /** This build, the baseline, and the other jars. */
    private void addFailovers(List<Turn> turns, Path benchmarks) {
        Path home = benchmarks.getParent();
        Map<String, Path> builds = new LinkedHashMap<>();
        builds.put(Subject.RINGFENCE.title(), home.resolve(JAR));
        for (Path baseline : baselines) {
            builds.put(baselineTitle(Subject.RINGFENCE, baseline), baseline.resolve(JAR));
        }
        for (Path jar : jars) {
            boolean distinct = builds.put(jar.getFileName().toString(), jar) == null;
            require(distinct, "--jars", "files with different names");
        }
        for (Map.Entry<String, Path> build : builds.entrySet()) {
            List<String> arguments =
                    List.of(
                            build.getValue().toAbsolutePath().toString(),
                            benchmarks.resolve("target/runs/" + turns.size()).toString(),
                            String.valueOf(kills),
                            String.valueOf(warmKills),
                            String.valueOf(warmUpSeconds));
            int duration =
                    START_SECONDS
                            + (kills + warmKills) * RESTART_SECONDS
                            + warmKills * warmUpSeconds;
            Column column = new Column(build.getKey(), Subject.RINGFENCE, home);
            turns.add(turn(column, FailoverTimes.class, arguments, duration));
        }
    }

    /** How many consecutive runs are active at the same time. */
    int together(Path benchmarks) {
        return interleave == 0 ? 1 : columns(benchmarks.getParent()).size() * keys.size();
    }

    /** The titles of all possible columns, in order. */
    List<String> titles() {
        List<String> titles = new ArrayList<>();
        for (Subject subject : Subject.values()) {
            titles.add(subject.title());
            if (!subject.isRingfence()) continue;
            if (baselines.isEmpty()) titles.add(titled(subject, BASELINE));
            for (Path baseline : baselines) titles.add(baselineTitle(subject, baseline));
        }
        return titles;
    }

    private Turn turn(Kind kind, Column column, int size, Path directory) {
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
                        warmUpSecondsMax,
                        seconds,
                        size,
                        valueBytes,
                        servers,
                        directory);
        int each =
                kind == Kind.WRK
                        ? 2 * Measurement.WRK_PAIRS * seconds
                        : Measurement.SETTLE_SECONDS + seconds;
        if (kind == Kind.DELAYS) each *= Measurement.ROUND_TRIPS.size();
        int load =
                warmUpSeconds
                        + periods.size() * each * (kind == Kind.MIXED ? 1 : valueBytes.size());
        int duration = kind == Kind.IDLE ? IDLE_SECONDS : START_SECONDS + load;
        duration += size / FILLED_PER_SECOND;
        if (kind == Kind.SIZES || kind == Kind.PAUSES) duration += OPERATE_SECONDS;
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
            if (!subject.isRingfence()) continue;
            for (Path baseline : baselines) {
                Path other = baseline.toAbsolutePath().normalize();
                require(
                        Files.exists(other.resolve(JAR)),
                        "--baseline",
                        "a clone of Ringfence whose jar is built: run its ./ringfence once");
                columns.add(new Column(baselineTitle(subject, other), subject, other));
            }
        }
        return columns;
    }

    private String baselineTitle(Subject subject, Path baseline) {
        Path name = baseline.toAbsolutePath().normalize().getFileName();
        return titled(subject, baselines.size() == 1 ? BASELINE : name.toString());
    }

    private static String titled(Subject subject, String build) {
        return subject.title().replace(Subject.RINGFENCE.title(), build);
    }

    private static Kind kind(String name) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.name().toLowerCase(Locale.ROOT).equals(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                refusal(
                                        "--figures",
                                        "of writes, mixed, reads, idle, commands, sizes, wrk,"
                                                + " delays, pauses, failover"));
    }

    private static void require(boolean holds, String option, String wanted) {
        if (!holds) throw refusal(option, wanted);
    }

    private static IllegalArgumentException refusal(String option, String wanted) {
        return new IllegalArgumentException(option + " has to be " + wanted);
    }
}
