package io.ringfence.benchmarks.ringfence;

import static io.ringfence.benchmarks.ringfence.Entities.print;
import static io.ringfence.benchmarks.ringfence.Entities.secondsSince;
import static io.ringfence.benchmarks.ringfence.FeatureCluster.NODES;
import static io.ringfence.benchmarks.ringfence.FeatureLoad.CONSUMER;
import static io.ringfence.benchmarks.ringfence.FeatureLoad.NEW_GROUPS;
import static io.ringfence.benchmarks.ringfence.Reports.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.benchmarks.ringfence.Features.Part;
import io.ringfence.benchmarks.ringfence.Reports.Work;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The parts of {@link Features} for one input. A part also runs if a selected one needs it. */
final class FeatureSteps {
    private static final String JAVA = "Java";
    private static final String COMMAND = "command";
    private static final String HTTP = "HTTP";
    private static final int IMPORTED_LINES = 10_000;
    private static final Duration AWAITING = Duration.ofMinutes(30);
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Set<Part> WITHOUT_IMPORTS =
            Set.of(Part.SECRETS, Part.ACCOUNTS, Part.REPAIR, Part.KEYS, Part.REWIND, Part.INIT);

    private interface Condition {
        boolean holds() throws IOException, SQLException;
    }

    private final FeatureCluster cluster;
    private final Features.Input input;
    private final Set<Part> parts;
    private final Map<String, String> rows = new LinkedHashMap<>();

    FeatureSteps(FeatureCluster cluster, Features.Input input, Set<Part> parts) {
        this.cluster = cluster;
        this.input = input;
        this.parts = parts;
    }

    /** Returns the cells of each row, by its first two cells. */
    Map<String, String> run() throws IOException, InterruptedException, SQLException {
        if (wants(Part.SECRETS)) {
            time("secrets", COMMAND, () -> cluster.localCommand("secrets tls --hosts localhost"));
        }
        cluster.nodes().startAll();
        await(cluster::connect);
        if (!WITHOUT_IMPORTS.containsAll(parts)) imports();
        if (wants(Part.EXPORT)) exports();
        if (wants(Part.ACCOUNTS, Part.REPAIR, Part.INSPECT)) java("open 100 accounts", open());
        if (wants(Part.ACCOUNTS)) accounts();
        if (wants(Part.REPAIR)) repairs();
        if (wants(Part.KEYS, Part.REWIND, Part.INSPECT, Part.ERASE)) idempotencyKeys();
        if (wants(Part.REWIND)) rewinds();
        Path path = cluster.file("tables");
        try (DataDirectory files = DataDirectory.open(path, "tables", ReplicaId.of("tables"))) {
            EmbeddedPostgres server = EmbeddedPostgres.start(files);
            try {
                beside(server.database());
            } finally {
                server.stop();
            }
        }
        return rows;
    }

    private void beside(Database database) throws IOException, InterruptedException, SQLException {
        boolean hasTable = wants(Part.TABLE, Part.INSPECT, Part.ERASE);
        if (hasTable) table(database);
        if (wants(Part.INSPECT)) views();
        if (wants(Part.ERASE)) erasures();
        if (wants(Part.PURGE)) purges();
        if (wants(Part.FREEZE)) freezes();
        if (wants(Part.BACKUP, Part.RESTORE, Part.INIT, Part.REWRITE)) backups();
        if (wants(Part.RESTORE, Part.INIT, Part.REWRITE)) restores();
        if (wants(Part.INIT)) {
            String first = "/groups/" + NEW_GROUPS.get(0);
            time("init", COMMAND, () -> cluster.commandAt(first, "init"));
            http("init", "POST", "/groups/" + NEW_GROUPS.get(1) + "/v1/init", "");
            java("init", "init");
        }
        if (!wants(Part.REWRITE)) return;
        // The second release has no table.
        if (hasTable) cluster.command("outbox remove table.states");
        command("rewrite", "rewrite plain");
        time("rewrite", HTTP, () -> streamed("/v1/rewrite?kind=kept", ""));
    }

    private boolean wants(Part... any) {
        return !Collections.disjoint(parts, List.of(any));
    }

    /** Each interface fills a kind of its own. */
    private void imports() throws IOException, InterruptedException, SQLException {
        Path file = Reports.writeValues(cluster.file("values.jsonl"), input.entities());
        List<String> lines = Files.readAllLines(file);
        java("import", "import " + input.entities() + " 1");
        command("import", "import plain values.jsonl");
        time("import", HTTP, () -> importLines(lines));
    }

    /** A node may respond before it has taken all lines of a request. */
    private void importLines(List<String> lines) throws IOException, InterruptedException {
        for (int from = 0; from < lines.size(); ) {
            int to = Math.min(lines.size(), from + IMPORTED_LINES);
            String body = String.join("\n", lines.subList(from, to));
            String counts = cluster.http("POST", "/v1/entities/kept?timeout=30s", body);
            from += JSON.readTree(counts).get("lines").asInt();
        }
    }

    private void exports() throws IOException, InterruptedException, SQLException {
        int all = input.entities();
        time("scan or export", JAVA, () -> require(number("scan"), all, "states"));
        time("scan or export", COMMAND, () -> export("value", all));
        time("scan or export", HTTP, () -> require(exportPages("value"), all, "lines"));
        time("count", JAVA, () -> require(number("count"), all, "entities"));
        command("count", "export value --count");
    }

    private Path export(String kind, int entities) throws IOException, InterruptedException {
        Path file = cluster.command("export " + kind);
        try (Stream<String> lines = Files.lines(file)) {
            require(lines.count(), entities, "lines");
        }
        return file;
    }

    private long exportPages(String kind) throws IOException, InterruptedException {
        long count = 0;
        for (String after = ""; ; ) {
            var page = cluster.get("/v1/entities/" + kind + "?after=" + after).lines().toList();
            if (page.isEmpty()) return count;
            count += page.size();
            after = JSON.readTree(page.get(page.size() - 1)).get("key").asText();
        }
    }

    private String open() {
        return "open " + input.accountBytes();
    }

    private void accounts() throws IOException, InterruptedException, SQLException {
        java("1,000 writes to accounts", "post");
        java("1,000 writes with persistThenReply", "post-then-reply");
        java("1,000 queries", "query");
        java("1,000 calls of find", "find");
        int all = FeatureLoad.ACCOUNTS;
        time("export the accounts", HTTP, () -> require(exportPages("account"), all, "lines"));
        Path saved = cluster.file("accounts.jsonl");
        time("export the accounts", COMMAND, () -> Files.move(export("account", all), saved));
        cluster.java("post");
        command("import the accounts", "import account accounts.jsonl --force");
    }

    private void repairs() throws IOException, InterruptedException, SQLException {
        String state =
                JSON.readTree(cluster.get("/v1/entities/account?limit=1")).get("state").toString();
        Files.writeString(cluster.file("state.json"), state);
        command("replace an account", "entity replace account k1 --file state.json");
        http("replace an account", "PUT", "/v1/entities/account?key=k2", state);
        command("delete an account", "entity delete account k1");
        http("delete an account", "DELETE", "/v1/entities/account?key=k2", "");
    }

    private void idempotencyKeys() throws IOException, InterruptedException, SQLException {
        time("writes with idempotency keys", JAVA, () -> write("keyed " + input.entities()));
        time("repeat a tenth of them", JAVA, () -> write("keyed " + input.entities() / 10));
        await(() -> consumed() >= input.entities());
    }

    private void write(String line) throws IOException {
        require(Entities.Writes.of(cluster.java(line)).failed(), 0, "failures");
    }

    private long consumed() throws IOException {
        return cluster.nodes().askAll("consumed").stream()
                .mapToLong(words -> Long.parseLong(words.get(0)))
                .sum();
    }

    private void rewinds() throws IOException, InterruptedException, SQLException {
        rewind(JAVA, () -> cluster.java("rewind"));
        rewind(COMMAND, () -> cluster.command("outbox rewind " + CONSUMER + " --to oldest"));
        rewind(
                HTTP,
                () -> cluster.http("POST", "/v1/outboxes/" + CONSUMER + "/rewind?to=oldest", ""));
    }

    private void rewind(String through, Work rewind)
            throws IOException, InterruptedException, SQLException {
        long end = consumed() + input.entities();
        time(
                "rewind a consumer, and catch up",
                through,
                () -> {
                    rewind.run();
                    await(() -> consumed() >= end);
                });
    }

    private void table(Database database) throws IOException, InterruptedException, SQLException {
        try (Connection sql = database.connect(Duration.ofMinutes(1));
                Statement statement = sql.createStatement()) {
            time("refill a table", JAVA, () -> refill(database, statement));
            if (!wants(Part.TABLE)) return;
            statement.execute(
                    "ALTER TABLE states ADD CONSTRAINT good CHECK (state->>'value' <> 'bad')");
            time("set refused rows aside", JAVA, () -> putAndAwait("bad", input.keys()));
            time("correct their entities", JAVA, () -> putAndAwait("good", 0));
        }
    }

    private void refill(Database database, Statement sql)
            throws IOException, InterruptedException, SQLException {
        String table = String.join(" ", database.jdbcUrl(), database.user(), database.password());
        cluster.nodes().askAll("table " + table);
        await(() -> Reports.number(sql, "SELECT count(to_regclass('states'))") == 1);
        await(() -> cluster.java("filled").get(0).equals("true"));
        require(Reports.number(sql, "SELECT count(*) FROM states"), input.entities(), "rows");
    }

    private void putAndAwait(String value, int refused)
            throws IOException, InterruptedException, SQLException {
        write("put " + input.keys() + " " + value);
        await(() -> number("refused") == refused);
    }

    private void views() throws IOException, InterruptedException, SQLException {
        cluster.java("status");
        java("status", "status");
        view("status", "/v1/status");
        view("inspect entries", "/v1/inspect/entries");
        view("inspect entries --search absent", "/v1/inspect/entries?search=absent");
        view("inspect entities value", "/v1/inspect/entities?kind=value");
        view("inspect entity value k0", "/v1/inspect/entity?kind=value&key=k0");
        view("inspect entity account k0", "/v1/inspect/entity?kind=account&key=k0");
        view("inspect history value k0", "/v1/inspect/history?kind=value&key=k0");
        view("inspect outbox kept.waiting", "/v1/inspect/outboxes/kept.waiting");
    }

    /** The command comes first, so that the request finds the node's classes loaded. */
    private void view(String line, String path)
            throws IOException, InterruptedException, SQLException {
        command(line, line);
        http(line, "GET", path, "");
    }

    private void erasures() throws IOException, InterruptedException, SQLException {
        int keys = input.keys();
        List<String> lines = new ArrayList<>();
        for (var kind : FeatureLoad.erased(keys, keys).entrySet()) {
            for (String key : kind.getValue()) {
                lines.add(JSON.writeValueAsString(Map.of("kind", kind.getKey(), "key", key)));
            }
        }
        Files.write(cluster.file("erased.jsonl"), lines);
        String body = JSON.writeValueAsString(FeatureLoad.erased(2 * keys, keys));
        java("erase", "erase 0 " + keys);
        command("erase", "erase value --jsonl --file erased.jsonl");
        time("erase", HTTP, () -> streamed("/v1/erase", body));
    }

    private void purges() throws IOException, InterruptedException, SQLException {
        java("purge", "purge");
        command("purge", "purge");
        time("purge", HTTP, () -> streamed("/v1/purge", ""));
        // The other purges find a journal that is nearly empty, which that of a service is not.
        for (int n = 0; n < 100; n++) {
            write("put 1 " + String.valueOf(n % 10).repeat(100_000));
            TimeUnit.MILLISECONDS.sleep(200);
        }
        java("purge after 20 s with 10 MB of writes", "purge");
    }

    private void streamed(String path, String body) throws IOException, InterruptedException {
        String last = cluster.http("POST", path, body).lines().reduce("", (earlier, line) -> line);
        if (!JSON.readTree(last).path("outcome").asText().equals("done")) {
            throw new IOException(path + ": " + last);
        }
    }

    private void freezes() throws IOException, InterruptedException, SQLException {
        java("freeze", "freeze");
        java("unfreeze", "unfreeze");
        http("freeze", "POST", "/v1/partitions/freeze", "");
        http("unfreeze", "POST", "/v1/partitions/unfreeze", "");
        command("backup --freeze", "backup --freeze frozen");
        command("unfreeze", "unfreeze");
    }

    private void backups() throws IOException, InterruptedException, SQLException {
        command("backup", "backup saved");
        time(
                "backup",
                HTTP,
                () -> {
                    String marks = cluster.http("POST", "/v1/partitions/snapshot", "");
                    for (JsonNode each : JSON.readTree(marks).get("partitions")) {
                        cluster.download(
                                "%s/groups/%s/v1/backup?index=%s"
                                        .formatted(
                                                each.get("urls").get(0).asText(),
                                                each.get("name").asText(),
                                                each.get("index")));
                    }
                });
    }

    /** The restored nodes run the second release. */
    private void restores() throws IOException, InterruptedException, SQLException {
        cluster.wipe();
        String restore = "restore saved --group " + EventMap.GROUP;
        time(
                "restore --trial",
                COMMAND,
                () -> cluster.localCommand(restore + " --trial --replica r0 --data-dir trial"));
        String onNode = restore + " --voters r0,r1,r2 --replica r%1$d --data-dir r%1$d";
        for (int node = 0; node < NODES; node++) {
            String line = onNode.formatted(node);
            time("restore on one node", COMMAND, () -> cluster.localCommand(line));
        }
        time(
                "start the restored nodes",
                JAVA,
                () -> {
                    String release = "-D" + FeatureLoad.SECOND_RELEASE_PROPERTY + "=true";
                    for (int node = 0; node < NODES; node++) cluster.nodes().start(node, release);
                    await(cluster::connect);
                });
    }

    private long number(String line) throws IOException {
        return Long.parseLong(cluster.java(line).get(0));
    }

    private void java(String feature, String line)
            throws IOException, InterruptedException, SQLException {
        time(feature, JAVA, () -> cluster.java(line));
    }

    private void command(String feature, String line)
            throws IOException, InterruptedException, SQLException {
        time(feature, COMMAND, () -> cluster.command(line));
    }

    private void http(String feature, String method, String path, String body)
            throws IOException, InterruptedException, SQLException {
        time(feature, HTTP, () -> cluster.http(method, path, body));
    }

    private void time(String feature, String through, Work work)
            throws IOException, InterruptedException, SQLException {
        boolean running = cluster.isConnected();
        long cpuMicros = running ? cluster.cpuMicros() : 0;
        long startNanos = System.nanoTime();
        work.run();
        String wall = text(secondsSince(startNanos));
        // The time of a database process that has exited no longer counts.
        String cpu = running ? text(Math.max(0, cluster.cpuMicros() - cpuMicros) / 1e6) : "";
        print("%s | %s | %s | %s", feature, through, wall, cpu);
        rows.put(feature + " | " + through, wall + " | " + cpu);
    }

    private static String text(double seconds) {
        return seconds < 1
                ? Math.round(seconds * 1e3) + " ms"
                : String.format(Locale.ROOT, "%.1f s", seconds);
    }

    /** Polls less often as time passes, so that the polls cost little. */
    private static void await(Condition condition)
            throws IOException, InterruptedException, SQLException {
        long startNanos = System.nanoTime();
        while (!condition.holds()) {
            long nanos = System.nanoTime() - startNanos;
            if (nanos > AWAITING.toNanos()) throw new IOException("no end after " + AWAITING);
            TimeUnit.NANOSECONDS.sleep(nanos / 50);
        }
    }
}
