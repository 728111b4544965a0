package io.ringfence.benchmarks.ringfence;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code benchmarks/run features}. The README describes it. */
@Command(
        name = "benchmarks/run features",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpWidth = 100,
        description = "Times the features of entities through Java, the commands and HTTP.")
public final class Features implements Callable<Integer> {
    /** In the order in which they run. */
    enum Part {
        SECRETS,
        IMPORT,
        EXPORT,
        ACCOUNTS,
        REPAIR,
        KEYS,
        REWIND,
        TABLE,
        INSPECT,
        ERASE,
        PURGE,
        FREEZE,
        BACKUP,
        RESTORE,
        INIT,
        REWRITE
    }

    /**
     * @param entities how many each import creates, and how many idempotency keys and events exist
     * @param keys how many are erased, and how many rows are refused
     */
    record Input(int entities, int keys, int accountBytes) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT, "%,d entities, %,d keys, %,d bytes", entities, keys, accountBytes);
        }
    }

    @Parameters(paramLabel = "PART", description = "${COMPLETION-CANDIDATES}, in any case.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(names = "--entities", split = ",", description = "Of each kind, for each input.")
    private int[] entities = {100, 1_000_000};

    @Option(names = "--keys", split = ",", description = "To erase, and rows to refuse.")
    private int[] keys = {1, 1_000};

    @Option(names = "--account-bytes", split = ",", description = "The size of an account.")
    private int[] accountBytes = {200, 320_000};

    @Option(names = "--partitions", description = "Of the group.")
    private int partitions = 1;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help, and exit.")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    private Features() {}

    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new Features())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        if (keys.length != entities.length || accountBytes.length != entities.length) {
            System.err.println("--entities, --keys and --account-bytes need equally many values");
            return CommandLine.ExitCode.USAGE;
        }
        StringBuilder head = new StringBuilder("| feature | through |");
        Map<String, List<String>> rows = new LinkedHashMap<>();
        for (int n = 0; n < entities.length; n++) {
            Input input = new Input(entities[n], keys[n], accountBytes[n]);
            head.append(' ').append(input).append(" | CPU time of the nodes |");
            try (FeatureCluster cluster = new FeatureCluster(partitions)) {
                new FeatureSteps(cluster, input, parts)
                        .run()
                        .forEach(
                                (row, times) ->
                                        rows.computeIfAbsent(row, any -> new ArrayList<>())
                                                .add(times));
            }
        }
        System.out.println("\n" + head + "\n|---|---|" + "---|---|".repeat(entities.length));
        rows.forEach(
                (row, times) ->
                        System.out.println("| " + row + " | " + String.join(" | ", times) + " |"));
        return CommandLine.ExitCode.OK;
    }
}
