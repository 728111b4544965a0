package io.ringfence.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code benchmarks/run}. */
@Command(
        name = "benchmarks/run",
        sortOptions = false,
        usageHelpWidth = 100,
        description = {
            "Measures Ringfence and other replicated systems in turns, each with three servers and"
                    + " one client on this machine, and prints one table.",
            "Let nothing else run. Absolute figures differ between machines and days: compare"
                    + " ratios.",
            "'benchmarks/run targets [TEST...]' instead prints the times that multi-JVM tests"
                    + " measure, each beside its target.",
            "'benchmarks/run tables [BASELINE] [TABLE...]' measures the manual's tables.",
            "'benchmarks/run groups [--delays] [JAR...]' measures 24 busy groups, also of other"
                    + " builds.",
            "'benchmarks/run partitions [state] [cpu] [failover]' compares six nodes with three.",
            "'benchmarks/run entities --help' has the options for large states of entities.",
            "'benchmarks/run consumers --help' has the options for waiting and kept events.",
            "'benchmarks/run keys --help' has the options for idempotency keys.",
            "'benchmarks/run outbox' measures concurrent calls of an outbox."
        })
final class Main implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Mixin private Plan plan;

    @Option(
            names = "--results",
            paramLabel = "FILE",
            description = {
                "Adds each result to this file, and prints the table of all that are in it. With"
                        + " --rounds=0 it only prints."
            })
    private Path file;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help, and exit.")
    private boolean help;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Main()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path benchmarks = Path.of(System.getProperty("benchmarks.directory"));
        List<Turn> turns = turns(benchmarks);
        List<Result> results = new ArrayList<>(earlier());
        int left = turns.stream().mapToInt(Turn::seconds).sum();
        int failed = 0;
        List<RunningTurn> running = new ArrayList<>();
        for (int i = 0; i < turns.size(); i++) {
            Turn turn = turns.get(i);
            System.err.printf(
                    "%d of %d: %s (%d min left)%n",
                    i + 1, turns.size(), turn.system(), (left + 59) / 60);
            left -= turn.seconds();
            running.add(turn.start(benchmarks));
            if (running.size() < plan.together(benchmarks)) continue;
            failed += finish(running, results);
            running.clear();
        }
        new ResultTable(results, plan.titles()).lines().forEach(System.out::println);
        return failed == 0 ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    /** Collects the results of the runs, and returns how many runs failed. */
    private int finish(List<RunningTurn> running, List<Result> results)
            throws IOException, InterruptedException {
        RunningTurn.interleave(running);
        int failed = 0;
        for (RunningTurn turn : running) {
            try {
                List<Result> found = turn.results();
                keep(found);
                results.addAll(found);
            } catch (IOException e) {
                System.err.println(e.getMessage() + "; the rest goes on");
                failed++;
            }
        }
        return failed;
    }

    private List<Turn> turns(Path benchmarks) {
        try {
            return plan.turns(benchmarks);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage());
        }
    }

    private List<Result> earlier() throws IOException {
        if (file == null || !Files.exists(file)) return List.of();
        try (Stream<String> lines = Files.lines(file)) {
            return lines.map(Result::of).toList();
        }
    }

    private void keep(List<Result> found) throws IOException {
        if (file == null) return;
        Files.write(
                file,
                found.stream().map(Result::line).toList(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
