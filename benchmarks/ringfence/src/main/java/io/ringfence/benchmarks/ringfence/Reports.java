package io.ringfence.benchmarks.ringfence;

import static io.ringfence.benchmarks.ringfence.Entities.print;
import static io.ringfence.benchmarks.ringfence.Entities.secondsSince;

import io.ringfence.benchmarks.load.RandomValues;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A million entities on three nodes with heaps of 256 MiB: what a scan, an export, a table and an
 * import cost the live writes. The arguments select among {@code scan}, {@code table}, {@code
 * import}, {@code yield}, which imports beside live writes, and {@code java}, which compares the
 * import from Java with the command.
 */
public final class Reports {
    private static final List<String> PARTS = List.of("scan", "table", "import", "yield", "java");
    private static final int NODES = 3;
    private static final int HEAP_MEBIBYTES = 256;
    private static final int KEYS = 1_000_000;
    private static final int COMPARED_KEYS = 100_000;
    private static final int SMALL_KEYS = 300;
    private static final int SMALL_IMPORTS = 21;
    private static final int LIVE_PER_SECOND = 500;
    private static final int LAGGING_PER_SECOND = 1_000;
    private static final int LIVE_SECONDS = 90;
    private static final int SETTLING_SECONDS = 5;
    private static final int LAG_SECONDS = 60;
    private static final int TURNS = 4;
    private static final int TURN_SECONDS = 15;

    interface Work {
        void run() throws IOException, InterruptedException, SQLException;
    }

    private record Live(long seconds, double p99Millis, Entities.Writes writes, boolean snapshots) {
        @Override
        public String toString() {
            return "p99 %s ms in %s s, %s snapshots; %s"
                    .formatted(
                            p99Millis,
                            seconds,
                            snapshots ? "with" : "without",
                            writes.in((double) seconds));
        }
    }

    private final HostCluster cluster;
    private final int leader;

    /** Starts the nodes, and warms them up on a few keys. */
    private Reports(HostCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        cluster.startAll();
        this.leader = Integer.parseInt(cluster.ask(0, "leaders").get(0).substring(1));
        writes(100, 0, 10);
    }

    public static void main(String[] arguments)
            throws IOException, InterruptedException, SQLException {
        List<String> parts = arguments.length == 0 ? PARTS : List.of(arguments);
        if (!PARTS.containsAll(parts)) {
            System.err.println("usage: benchmarks/run reports [" + String.join("] [", PARTS) + "]");
            System.exit(2);
        }
        if (parts.contains("java")) compareImports();
        if (!List.of("yield", "java").containsAll(parts)) withoutImport(parts);
        if (!parts.contains("yield")) return;
        try (HostCluster empty = newCluster()) {
            Reports group = new Reports(empty);
            Path file = group.file(KEYS);
            group.beside("an import", () -> timed("an import", () -> group.load(file)));
            group.warnings();
        }
    }

    private static void withoutImport(List<String> parts)
            throws IOException, InterruptedException, SQLException {
        try (HostCluster first = newCluster();
                HostCluster second = newCluster()) {
            Reports group = new Reports(first);
            double submitSeconds = timed("submitting", group::fill);
            if (parts.contains("scan")) {
                group.beside("scans", repeated("a scan", group::scan));
                group.beside("exports", repeated("an export", group::export));
            }
            if (parts.contains("table")) group.table();
            if (parts.contains("import") || parts.contains("table")) {
                Reports plain = new Reports(second);
                Path file = plain.file(KEYS);
                double importSeconds = timed("an import", () -> plain.load(file));
                print("import : submitting: %.2f of the rate", submitSeconds / importSeconds);
                if (parts.contains("table")) compareWrites(group, plain);
                plain.warnings();
            }
            group.warnings();
        }
    }

    /** Each way gets a new cluster. The time of the command includes the start of its JVM. */
    private static void compareImports() throws IOException, InterruptedException {
        double commandSeconds;
        try (HostCluster empty = newCluster()) {
            Reports group = new Reports(empty);
            Path file = group.file(COMPARED_KEYS);
            long startNanos = System.nanoTime();
            group.load(file);
            commandSeconds = secondsSince(startNanos);
        }
        try (HostCluster empty = newCluster()) {
            Reports group = new Reports(empty);
            double javaSeconds = group.importMillis(COMPARED_KEYS, 1) / 1e3;
            print(
                    "%,d entities: the command took %.1f s, and Java %.1f s: %.2f of the rate",
                    COMPARED_KEYS, commandSeconds, javaSeconds, commandSeconds / javaSeconds);
            List<Long> millis = new ArrayList<>();
            for (int n = 0; n < SMALL_IMPORTS; n++) {
                millis.add(group.importMillis(SMALL_KEYS, 1_000_000 + n));
            }
            millis.sort(null);
            print(
                    "replacing %d entities from Java: %d ms at the median, %d ms at most",
                    SMALL_KEYS, millis.get(SMALL_IMPORTS / 2), millis.get(SMALL_IMPORTS - 1));
            group.warnings();
        }
    }

    private long importMillis(int keys, long sequence) throws IOException {
        return Long.parseLong(cluster.ask(leader, "import " + keys + " " + sequence).get(0));
    }

    private static HostCluster newCluster() throws IOException {
        return new HostCluster(Host.Application.ENTITIES, 1, NODES, HEAP_MEBIBYTES);
    }

    private static double timed(String what, Work work)
            throws IOException, InterruptedException, SQLException {
        long startNanos = System.nanoTime();
        work.run();
        double seconds = secondsSince(startNanos);
        print("%s of %,d entities took %.0f s", what, KEYS, seconds);
        return seconds;
    }

    private void fill() throws IOException {
        require(Entities.Writes.of(cluster.ask(leader, "fill 0 " + KEYS)).failed(), 0, "failures");
    }

    /** From a follower's node, so that each page crosses the network. */
    private void scan() throws IOException {
        require(Long.parseLong(cluster.ask((leader + 1) % NODES, "scan").get(0)), KEYS, "states");
    }

    private void export() throws IOException, InterruptedException {
        Path file = Path.of(cluster.path("export.jsonl"));
        cluster.commandInto(file, "export", "value", "--url", url(), "--http-token", Host.TOKEN);
        try (Stream<String> lines = Files.lines(file)) {
            require(lines.count(), KEYS, "lines");
        }
    }

    private Path file(int keys) throws IOException {
        return writeValues(Path.of(cluster.path("import.jsonl")), keys);
    }

    /** Writes the lines of an import. */
    static Path writeValues(Path file, int keys) throws IOException {
        RandomValues values = new RandomValues(EntityLoad.VALUE_BYTES);
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (int key = 0; key < keys; key++) {
                String value = RingfenceEventsPeer.text(values.next());
                out.write("{\"key\":\"k" + key + "\",\"state\":{\"value\":\"" + value + "\"}}\n");
            }
        }
        return file;
    }

    private void load(Path file) throws IOException, InterruptedException {
        Path output = Path.of(cluster.path("import.out"));
        cluster.commandInto(
                output,
                "import",
                "value",
                file.toString(),
                "--url",
                url(),
                "--http-token",
                Host.TOKEN);
        print("  %s", Files.readString(output).strip());
    }

    private String url() throws IOException {
        return cluster.ask(leader, "url").get(0);
    }

    /**
     * Compares the live writes during the work with those after it. A snapshot decides the p99 of
     * the time that it falls into, so both times must be long enough to have some.
     */
    private void beside(String what, Work work)
            throws IOException, InterruptedException, SQLException {
        Live during = live(work);
        Live without = live(() -> TimeUnit.SECONDS.sleep(LIVE_SECONDS));
        print("  during %s: %s%n  without: %s", what, during, without);
        print("p99 during %s : without: %.2f", what, during.p99Millis() / without.p99Millis());
    }

    private static Work repeated(String what, Work work) {
        return () -> {
            long startNanos = System.nanoTime();
            while (secondsSince(startNanos) < LIVE_SECONDS) timed(what, work);
        };
    }

    private Live live(Work work) throws IOException, InterruptedException, SQLException {
        long snapshot = Long.parseLong(cluster.ask(leader, "snapshot").get(0));
        for (int node = 0; node < NODES; node++) {
            while (snapshotOf(node) < snapshot) TimeUnit.MILLISECONDS.sleep(100);
        }
        // The journal's deletions follow the snapshot.
        TimeUnit.SECONDS.sleep(SETTLING_SECONDS);
        cluster.ask(leader, "p99");
        cluster.ask(leader, "start " + KEYS + " " + LIVE_PER_SECOND);
        long startNanos = System.nanoTime();
        work.run();
        Entities.Writes writes = Entities.Writes.of(cluster.ask(leader, "stop"));
        double p99Millis = Long.parseLong(cluster.ask(leader, "p99").get(0)) / 1e3;
        return new Live(
                (long) secondsSince(startNanos), p99Millis, writes, snapshotOf(leader) > snapshot);
    }

    private long snapshotOf(int node) throws IOException {
        return Long.parseLong(cluster.ask(node, "replica").get(2));
    }

    /** Leaves the nodes with a table whose database is down. */
    private void table() throws IOException, InterruptedException, SQLException {
        Path path = Path.of(cluster.path("tables"));
        try (DataDirectory files = DataDirectory.open(path, "tables", ReplicaId.of("tables"))) {
            EmbeddedPostgres server = EmbeddedPostgres.start(files);
            Database database = server.database();
            try (Connection sql = database.connect(Duration.ofMinutes(1));
                    Statement statement = sql.createStatement()) {
                beside("a refill", () -> timed("a refill", () -> refill(database)));
                require(number(statement, "SELECT count(*) FROM states"), KEYS, "rows");
                lag(statement);
            } finally {
                server.stop();
            }
        }
    }

    private void refill(Database database) throws IOException, InterruptedException {
        cluster.askAll(
                String.join(
                        " ", "table", database.jdbcUrl(), database.user(), database.password()));
        while (!cluster.ask(leader, "filled").get(0).equals("true")) TimeUnit.SECONDS.sleep(1);
    }

    /** Samples the age of the newest decision that a query sees. */
    private void lag(Statement statement) throws IOException, InterruptedException, SQLException {
        String gaps = "SELECT count(*) FROM states_history WHERE key IS NULL";
        String age =
                "SELECT (extract(epoch FROM clock_timestamp() - time) * 1000)::bigint FROM"
                        + " states_history ORDER BY id DESC LIMIT 1";
        long gapsBefore = number(statement, gaps);
        cluster.ask(leader, "start " + KEYS + " " + LAGGING_PER_SECOND);
        TimeUnit.SECONDS.sleep(1);
        List<Long> millis = new ArrayList<>();
        long startNanos = System.nanoTime();
        while (secondsSince(startNanos) < LAG_SECONDS) {
            millis.add(number(statement, age));
            TimeUnit.MILLISECONDS.sleep(20);
        }
        Entities.Writes writes = Entities.Writes.of(cluster.ask(leader, "stop"));
        millis.sort(null);
        print(
                "the lag of a table with history: %d ms at the median, %d ms at p99, %d gaps, under"
                        + " %s",
                millis.get(millis.size() / 2),
                millis.get(millis.size() * 99 / 100),
                number(statement, gaps) - gapsBefore,
                writes.in(secondsSince(startNanos) + 1));
    }

    private static void compareWrites(Reports down, Reports plain)
            throws IOException, InterruptedException {
        Entities.Writes withTable = new Entities.Writes(0, 0, 0);
        Entities.Writes without = withTable;
        for (int turn = 0; turn < TURNS; turn++) {
            withTable = withTable.plus(down.writes(KEYS, 0, TURN_SECONDS));
            without = without.plus(plain.writes(KEYS, 0, TURN_SECONDS));
        }
        print("  the table's database is down: %s", withTable.in(TURNS * TURN_SECONDS));
        print("  without a table: %s", without.in(TURNS * TURN_SECONDS));
        print("down : without a table: %.2f", (double) withTable.done() / without.done());
    }

    private Entities.Writes writes(int keys, int perSecond, int seconds)
            throws IOException, InterruptedException {
        cluster.ask(leader, "start " + keys + " " + perSecond);
        TimeUnit.SECONDS.sleep(seconds);
        return Entities.Writes.of(cluster.ask(leader, "stop"));
    }

    private void warnings() throws IOException {
        long count = 0;
        for (int node = 0; node < NODES; node++) {
            try (Stream<String> lines = Files.lines(Path.of(cluster.path("r" + node + ".log")))) {
                count += lines.filter(line -> line.matches("(WARN|ERROR).*\\bheap\\b.*")).count();
            }
        }
        print("  %d warnings about the heap", count);
    }

    static long number(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getLong(1);
        }
    }

    static void require(long found, long expected, String what) throws IOException {
        if (found != expected) throw new IOException(found + " " + what + ", and not " + expected);
    }
}
