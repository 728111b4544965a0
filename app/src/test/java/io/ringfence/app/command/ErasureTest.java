package io.ringfence.app.command;

import static io.ringfence.Secret.SECRET;
import static io.ringfence.Secret.filesWithSecret;
import static io.ringfence.Secret.hasSecret;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.PartitionStatus;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestMember;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.Partition;
import io.ringfence.app.command.support.Exit;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.store.EntityDirectory;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import io.ringfence.internal.ReplicaFiles;
import io.ringfence.persistence.Journal;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Erases an entity on three nodes with embedded databases, and searches for what is left of it. At
 * last one node loses segments.
 */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ErasureTest {
    private static final int LATE = 8;

    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Customer()).withPartitions(2).withVoters("r1", "r2", "r3");

    /** A backup keeps its snapshot for ten of these intervals, and a purge waits for that. */
    private static final Config SETTINGS =
            ConfigFactory.parseString("ringfence { inspector = on, snapshots.retransmit = 200 ms }")
                    .withFallback(TestSettings.PARTITIONS);

    private static final List<String> ADDRESSES =
            Stream.generate(() -> "127.0.0.1:" + TestPorts.free()).limit(3).toList();
    private static final List<ReplicaHost<?, ?>> HOSTS = new ArrayList<>();
    private static final List<OperatorHttp> SERVERS = new ArrayList<>();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir private static Path root;
    private static ReadModel reports;

    private final Terminal terminal = new Terminal();

    public static final class Customer implements Entity<String, Customer.Command, String, String> {
        public enum Action {
            NAME,
            MAIL,
            FAIL,
            DELETE
        }

        public record Command(Action action, String id, String text) {}

        @Override
        public String name() {
            return "customer";
        }

        @Override
        public String key(Command command) {
            return command.id();
        }

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<String, String> decide(String state, Context context, Command c) {
            return switch (c.action()) {
                case NAME -> Decision.persist(c.text(), c.text());
                case MAIL -> Decision.publish("mails").persist(c.text(), "");
                case FAIL -> throw new IllegalArgumentException("refused for " + state);
                case DELETE -> delete().reply("");
            };
        }

        @Override
        public String apply(String state, String event) {
            return event;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        reports = new ReadModel(root.resolve("reports"));
        Files.writeString(
                root.resolve("tokens"),
                """
                #BEGIN-TOKENS
                root name=root all
                operator name=operator operate inspect
                #END-TOKENS
                """);
        for (int node = 0; node < ADDRESSES.size(); node++) start(node);
        TestMember.awaitPreferredLeaders(HOSTS.get(0), SHOP);
    }

    private static void start(int number) throws IOException, InterruptedException {
        String node = SHOP.voters().get(number);
        var table = StateTable.of("customers", Customer.class, reports.source());
        HOSTS.add(
                ReplicaSetup.of(SHOP, root.resolve(node))
                        .withOverrides(SETTINGS)
                        .withTable(SHOP, table.withHistory(Duration.ofDays(1)))
                        .withNode(node, ADDRESSES.get(number))
                        .withSeeds(ADDRESSES.get(0))
                        .start());
        HttpListening listening =
                HttpListening.at("127.0.0.1", 0).withToken(Token.read(root.resolve("tokens")));
        SERVERS.add(OperatorHttp.start(HOSTS.get(number), listening));
    }

    @AfterAll
    static void stop() {
        SERVERS.forEach(OperatorHttp::close);
        HOSTS.parallelStream().forEach(ReplicaHost::close);
        reports.close();
    }

    private static EntityClient<String, Customer.Command, String> customers(int node) {
        return HOSTS.get(node).entities(Customer.class);
    }

    private static Outcome<String> submit(
            int node, Customer.Action action, String id, String text) {
        Map<String, String> metadata = id.equals("ann") ? Map.of("user", SECRET) : Map.of();
        return customers(node)
                .submit(new Customer.Command(action, id, text), metadata, TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private static void await(Runnable assertion) {
        TestMember.await(HOSTS.get(0).system(), assertion);
    }

    private int run(String token, String... line) {
        Map<String, String> environment =
                new HashMap<>(Terminal.environment(SERVERS.get(0).port()));
        environment.put("RINGFENCE_HTTP_TOKEN", token);
        return terminal.run(environment, line);
    }

    private String succeed(String... line) {
        assertThat(run("root", line)).as(terminal::err).isZero();
        return terminal.out();
    }

    @Test
    @Order(1)
    void afterADeletionAndAPurgeUnderWritesNothingHasTheData() throws Exception {
        Index written = writeTheSecret();
        for (int node = 0; node < HOSTS.size(); node++) {
            assertThat(filesWithSecret(root.resolve("r" + (node + 1))))
                    .anyMatch(file -> file.contains("/pg_wal/"))
                    .anyMatch(file -> file.contains("/entities/"))
                    .anyMatch(
                            file -> file.contains("/postgres/") && file.matches(".*/[0-9a-f-]{36}"))
                    .containsAll(relationFiles(node));
        }
        assertThat(succeed("export", "customer")).contains(SECRET);
        assertThat(reports.strings("SELECT state::text FROM customers"))
                .anyMatch(row -> row.contains(SECRET));

        submit(0, Customer.Action.DELETE, "ann", "").orElseThrow();

        assertThat(routesWithSecret()).contains("/v1/inspect/entries?limit=500");
        assertThat(filesWithSecret(backup("before"))).as("the remembered replies").isNotEmpty();

        assertThat(changesFrom(written).orElseThrow().changes()).isNotEmpty();

        String report = underWrites(() -> succeed("purge"));

        assertThat(terminal.err()).contains("waiting for ");
        assertThat(report.lines().filter(line -> line.startsWith("- "))).hasSize(1);
        reports.execute(report.substring(report.indexOf("DELETE FROM")).replace("KEY", "ann"));
        for (String node : SHOP.voters()) assertThat(filesWithSecret(root.resolve(node))).isEmpty();
        assertThat(routesWithSecret()).isEmpty();
        assertThat(((Outcome.Rejected<?>) changesFrom(written)).rejection())
                .isInstanceOf(Rejection.ChangesGone.class);
        assertThat(succeed("export", "customer")).contains("bob").doesNotContain(SECRET);
        assertThat(filesWithSecret(backup("after"))).isEmpty();
        assertThat(
                        reports.strings(
                                "SELECT c::text FROM customers c UNION ALL SELECT h::text FROM"
                                        + " customers_history h"))
                .isNotEmpty()
                .noneMatch(row -> row.contains(SECRET));
        assertThat(reports.strings("SELECT entry FROM customers_history WHERE gap AND key = 'bob'"))
                .isEmpty();
        assertThat(filesWithSecret(root.resolve("reports"))).isNotEmpty();
        scrubTheReportsAsTheManualSays();
        assertThat(filesWithSecret(root.resolve("reports"))).isEmpty();
    }

    private static void scrubTheReportsAsTheManualSays() {
        reports.execute("ANALYZE customers, customers_history");
        String newest = reports.strings("SELECT pg_current_xact_id()::xid").get(0);
        String older =
                ("SELECT pid FROM pg_stat_activity WHERE greatest(age(backend_xmin),"
                                + " age(backend_xid)) > age('%s'::xid)")
                        .formatted(newest);
        await(() -> assertThat(reports.strings(older)).isEmpty());
        Stream.of(
                        "VACUUM FULL customers, customers_history",
                        "VACUUM FULL pg_statistic",
                        "SELECT pg_switch_wal()",
                        "CHECKPOINT")
                .forEach(reports::execute);
        for (int left = reports.strings("SELECT name FROM pg_ls_waldir()").size();
                left > 0;
                left--) {
            reports.execute("INSERT INTO events DEFAULT VALUES");
            reports.execute("SELECT pg_switch_wal()");
        }
    }

    /** Returns the last write. Each node has a session, which remembers its last reply. */
    private Index writeTheSecret() throws SQLException {
        submit(0, Customer.Action.NAME, "bob", "0").orElseThrow();
        await(
                () ->
                        assertThat(reports.strings("SELECT to_regclass('customers')::text"))
                                .contains("customers"));
        await(() -> assertThat(reports.strings("SELECT key FROM customers")).contains("bob"));
        byte[] noise = new byte[9_000];
        new Random(1).nextBytes(noise);
        // The journal compresses both large rows, and only the first one is too large for a page.
        for (String text : List.of(Base64.getEncoder().encodeToString(noise), "a".repeat(4_000))) {
            submit(1, Customer.Action.NAME, "ann", text + SECRET).orElseThrow();
        }
        var last = (Outcome.Done<String>) submit(1, Customer.Action.NAME, "ann", SECRET);
        assertThat(submit(2, Customer.Action.FAIL, "ann", "").toString()).contains(SECRET);
        await(
                () ->
                        assertThat(reports.strings("SELECT state::text FROM customers"))
                                .contains('"' + SECRET + '"'));
        // This leaves the secret in the statistics, and in a segment of the WAL that awaits reuse.
        for (int node = 0; node < HOSTS.size(); node++) {
            for (String sql : List.of("ANALYZE", "SELECT pg_switch_wal()", "CHECKPOINT")) {
                sql(node, sql);
            }
        }
        snapshotOnAllReplicas();
        return last.at().index();
    }

    private static void snapshotOnAllReplicas() {
        var shop = HOSTS.get(0).partitioned(SHOP);
        List<EntryId> expected = new ArrayList<>();
        for (Outcome<EntryId> marker : shop.snapshot(TIMEOUT).toCompletableFuture().join()) {
            expected.addAll(Collections.nCopies(HOSTS.size(), marker.orElseThrow()));
        }
        await(
                () ->
                        assertThat(shop.cluster().toCompletableFuture().join())
                                .flatMap(PartitionStatus::replicas)
                                .map(ReplicaStatus::snapshot)
                                .isEqualTo(expected));
    }

    @SuppressWarnings("unchecked") // each group of entities has these types
    private static Outcome<Changes<EntityReply>> changesFrom(Index from) {
        var shop = (PartitionedClient<Object, EntityReply>) HOSTS.get(0).partitioned(SHOP);
        EntityQuery follow = EntityQuery.Follow.of(List.of("customer/ann"));
        return shop.forKey("customer/ann", TIMEOUT)
                .thenCompose(partition -> partition.changes(follow, from, TIMEOUT))
                .toCompletableFuture()
                .join();
    }

    /** The files of the journal, of its TOAST table, and of the statistics. */
    private static List<String> relationFiles(int node) throws SQLException {
        return sql(
                node,
                "SELECT current_setting('data_directory') || '/' ||"
                    + " pg_relation_filepath(unnest(ARRAY[oid, reltoastrelid])) FROM pg_class WHERE"
                    + " relname = 'event_journal'");
    }

    private static List<String> sql(int node, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection =
                        Journal.database(HOSTS.get(node).system().settings().config())
                                .connect(TIMEOUT);
                Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) return rows;
            try (ResultSet row = statement.getResultSet()) {
                while (row.next()) rows.add(row.getString(1));
            }
        }
        return rows;
    }

    /** Each write must succeed, and a watch must see all of them. */
    private static String underWrites(Supplier<String> action) {
        AtomicBoolean writing = new AtomicBoolean(true);
        List<String> seen = new CopyOnWriteArrayList<>();
        customers(1)
                .watch("bob")
                .runForeach(change -> seen.add(change.what()), HOSTS.get(1).system());
        await(() -> assertThat(seen).containsExactly("0"));
        CompletableFuture<List<String>> written =
                CompletableFuture.supplyAsync(
                        () -> {
                            List<String> all = new ArrayList<>(List.of("0"));
                            while (writing.get()) {
                                all.add(
                                        submit(0, Customer.Action.NAME, "bob", "" + all.size())
                                                .orElseThrow());
                            }
                            return all;
                        },
                        work -> new Thread(work, "writer").start());
        String result;
        try {
            result = action.get();
        } finally {
            writing.set(false);
        }
        List<String> all = written.join();
        await(() -> assertThat(seen).isEqualTo(all));
        return result;
    }

    private Path backup(String name) {
        succeed("backup", root.resolve(name).toString());
        return root.resolve(name);
    }

    private static List<String> routesWithSecret() {
        List<String> paths =
                new ArrayList<>(
                        List.of(
                                "/v1/partitions",
                                "/v1/inspect/entity?kind=customer&key=ann",
                                "/v1/inspect/entities?kind=customer",
                                "/metrics"));
        for (String group : List.of("", "/groups/shop-0", "/groups/shop-1")) {
            Stream.of(
                            "status",
                            "cluster",
                            "outboxes",
                            "inspect/entries?limit=500",
                            "inspect/entries?search=" + SECRET.substring(0, 4),
                            "inspect/state",
                            "inspect/timers")
                    .forEach(path -> paths.add(group + "/v1/" + path));
        }
        return paths.stream()
                .filter(path -> SERVERS.stream().anyMatch(server -> hasSecret(get(server, path))))
                .toList();
    }

    private static byte[] get(OperatorHttp server, String path) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(server.urlAt("127.0.0.1") + path))
                        .header("Authorization", "Bearer root")
                        .build();
        HttpResponse<byte[]> response =
                HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()).join();
        assertThat(response.statusCode()).as(path).isEqualTo(200);
        return response.body();
    }

    @Test
    @Order(2)
    void aFurtherPurgeNamesAnUndeliveredEvent() {
        submit(0, Customer.Action.MAIL, "cy", "hello").orElseThrow();

        assertThat(done(HOSTS.get(1).partitioned(SHOP).purge(TIMEOUT)))
                .filteredOn(line -> !line.contains("customers_history"))
                .singleElement()
                .asString()
                .contains("the outbox mails of shop-", "undelivered");
    }

    @Test
    @Order(3)
    void aPurgeNeedsAnAdminTokenAndAllNodes() {
        assertThat(run("operator", "purge")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("admin token");

        // Each partition has the segment of the purge, and gets one with these changes.
        for (int n = 0; n < LATE; n++) {
            submit(0, Customer.Action.NAME, "late" + n, "" + n).orElseThrow();
        }
        snapshotOnAllReplicas();
        SERVERS.remove(2).close();
        HOSTS.remove(2).close();

        assertThat(run("root", "purge")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("no purge", "start or remove r3");
    }

    @Test
    @Order(4)
    void aNodeWithADamagedSegmentAndALostDirectoryFetchesOnlyThose() throws Exception {
        int bobs = Partition.of("customer/bob", 2);
        Path damaged = segmentWith("bob", bobs);
        Path intact = segmentWith("late", bobs);
        assertThat(damaged).isNotEqualTo(intact);
        FileTime written = Files.getLastModifiedTime(intact);
        byte[] lost = Files.readAllBytes(damaged);
        ReplicaFiles.damage(damaged);
        assertThat(segmentsOfR3(1 - bobs)).isNotEmpty();
        EntityDirectory.of(root.resolve("r3"), "shop-" + (1 - bobs)).delete();
        String other =
                Stream.iterate("eve", key -> key + "x")
                        .filter(key -> Partition.of("customer/" + key, 2) != bobs)
                        .findFirst()
                        .orElseThrow();
        submit(0, Customer.Action.NAME, other, "meanwhile").orElseThrow();

        start(2);

        await(() -> assertThat(damaged).hasBinaryContent(lost));
        for (String key : done(customers(0).scan("", "", 100, TIMEOUT)).keySet()) {
            String state = done(customers(0).state(key, TIMEOUT));
            await(
                    () ->
                            assertThat(done(customers(2).state(key, Consistency.LOCAL, TIMEOUT)))
                                    .isEqualTo(state));
        }
        await(
                () ->
                        assertThat(HOSTS.get(2).readiness().toCompletableFuture().join().ready())
                                .isTrue());
        assertThat(done(customers(2).count("late", TIMEOUT))).isEqualTo(LATE);
        assertThat(segmentsOfR3(1 - bobs)).isNotEmpty();
        assertThat(Files.getLastModifiedTime(intact)).isEqualTo(written);
    }

    private static List<Path> segmentsOfR3(int partition) {
        return ReplicaFiles.list(
                EntityDirectory.of(root.resolve("r3"), "shop-" + partition).path(), ".segment");
    }

    private static Path segmentWith(String text, int partition) {
        return ReplicaFiles.newest(
                segmentsOfR3(partition).stream()
                        .filter(file -> ReplicaFiles.contains(file, text))
                        .toList());
    }
}
