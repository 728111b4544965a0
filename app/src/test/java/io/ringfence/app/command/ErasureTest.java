package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.Secret.SECRET;
import static io.ringfence.Secret.filesWithSecret;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static io.ringfence.app.command.ErasureShop.CONSUMED;
import static io.ringfence.app.command.ErasureShop.SERVERS;
import static io.ringfence.app.command.ErasureShop.SHOP;
import static io.ringfence.app.command.ErasureShop.customers;
import static io.ringfence.app.command.ErasureShop.hosts;
import static io.ringfence.app.command.ErasureShop.note;
import static io.ringfence.app.command.ErasureShop.once;
import static io.ringfence.app.command.ErasureShop.relationFiles;
import static io.ringfence.app.command.ErasureShop.reports;
import static io.ringfence.app.command.ErasureShop.root;
import static io.ringfence.app.command.ErasureShop.routesWithSecret;
import static io.ringfence.app.command.ErasureShop.snapshotOnAllReplicas;
import static io.ringfence.app.command.ErasureShop.sql;
import static io.ringfence.app.command.ErasureShop.start;
import static io.ringfence.app.command.ErasureShop.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.HostedPartitions;
import io.ringfence.PartitionStatus;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.app.command.ErasureShop.Customer;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.internal.ReplicaFiles;
import io.ringfence.internal.node.calls.Purge;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
 * Purges and erases entities, and searches for what is left of them. At last one node loses
 * segments.
 */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ErasureTest {
    private static final int LATE = 8;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** The id of a dead letter, and the command that drops it. */
    private static final Pattern REMEDY =
            Pattern.compile("([0-9/.]+)\\. For each, run ringfence (outbox drop [^,\\n]+)");

    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void startTheShop(@TempDir Path directory) throws Exception {
        ErasureShop.start(directory);
    }

    @AfterAll
    static void stopTheShop() {
        ErasureShop.stop();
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
        for (int node = 0; node < hosts.running().size(); node++) {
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
        assertThat(report).doesNotContain("Purged");
        assertThat(report.lines().filter(line -> line.startsWith("- "))).hasSize(3);
        assertThat(report).contains("keep the key and the sequence number");
        String remedy = report.substring(report.indexOf("DELETE FROM customers"));
        reports.execute(remedy.lines().findFirst().orElseThrow().replace("KEY", "ann"));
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
        ErasureScript.run(reports.source());
        assertThat(filesWithSecret(root.resolve("reports"))).isEmpty();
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
        for (int node = 0; node < hosts.running().size(); node++) {
            for (String sql : List.of("ANALYZE", "SELECT pg_switch_wal()", "CHECKPOINT")) {
                sql(node, sql);
            }
        }
        snapshotOnAllReplicas();
        return last.at().index();
    }

    @SuppressWarnings("unchecked") // each group of entities has these types
    private static Outcome<Changes<EntityReply>> changesFrom(Index from) {
        var shop = (PartitionedClient<Object, EntityReply>) hosts.host("r1").partitioned(SHOP);
        EntityQuery follow = EntityQuery.Follow.of(List.of("customer/ann"));
        return shop.forKey("customer/ann", TIMEOUT)
                .thenCompose(partition -> partition.changes(follow, from, TIMEOUT))
                .toCompletableFuture()
                .join();
    }

    /** Each write must succeed, and a watch must see all of them. */
    private static String underWrites(Supplier<String> action) {
        AtomicBoolean writing = new AtomicBoolean(true);
        List<String> seen = new CopyOnWriteArrayList<>();
        customers(1)
                .watch("bob")
                .runForeach(change -> seen.add(change.what()), hosts.host("r2").system());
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

    @Test
    @Order(2)
    void aFurtherPurgeNamesAnUndeliveredEventKeptOnesAndIdempotencyKeys() {
        once(Customer.Action.MAIL, "cy", "hello").orElseThrow();
        note("transfer", "begun", false);

        assertThat(done(hosts.host("r2").purge(TIMEOUT)))
                .anyMatch(line -> line.contains("the kind account keeps the events"))
                .anyMatch(line -> line.contains("idempotency keys"))
                .filteredOn(line -> !line.contains("ringfence erase"))
                .singleElement()
                .asString()
                .contains("the outbox mails of shop-", "undelivered");
    }

    @Test
    @Order(3)
    void erasuresOnAllNodesWaitForTheTableAndShareTheirPurges() throws Exception {
        List<String> keys = Stream.of("1", "2", "3", "4").map(n -> SECRET + n).toList();
        submit(0, Customer.Action.NAME, "finished", "kept").orElseThrow();
        submit(0, Customer.Action.DELETE, "finished", "").orElseThrow();
        for (String key : keys) once(Customer.Action.NAME, key, SECRET).orElseThrow();
        once(Customer.Action.ECHO, "eventless", SECRET).orElseThrow();
        submit(1, Customer.Action.REMIND, keys.get(0), "").orElseThrow();
        assertThat(submit(2, Customer.Action.FAIL, keys.get(0), "").toString()).contains(SECRET);
        await(() -> assertThat(reports.strings("SELECT key FROM customers")).containsAll(keys));
        note(keys.get(0), SECRET, false);
        note(keys.get(1), SECRET, true);
        note("transfer", "finished", true);
        snapshotOnAllReplicas();
        note(keys.get(0), SECRET + " in the log", false);
        await(() -> assertThat(CONSUMED).hasSize(5));
        submit(0, Customer.Action.DELETE, keys.get(1), "").orElseThrow();
        reports.execute("ANALYZE");
        assertThat(tablesWithSecret()).contains("customers", "customers_history", "pg_stats");
        long purges = purges();

        List<Purge> erasures = new ArrayList<>();
        CompletionStage<Outcome<List<String>>> last;
        try (Connection blocker = reports.source().getConnection();
                Statement statement = blocker.createStatement()) {
            statement.execute("BEGIN; LOCK customers_history");
            submit(2, Customer.Action.NAME, keys.get(2), SECRET + " again").orElseThrow();
            assertThat(run("root", "erase", "customer", keys.get(2), "--wait", "1s"))
                    .isIn(Exit.UNKNOWN, Exit.REJECTED);
            for (int node = 0; node < hosts.running().size(); node++) {
                erasures.add(
                        Internals.of(shop(node))
                                .startErasure(Map.of("customer", List.of(keys.get(node))), LIMIT));
            }
            last =
                    hosts.running()
                            .get(1)
                            .erase(
                                    Map.of(
                                            "customer",
                                            List.of(keys.get(3), "nobody", "eventless"),
                                            "account",
                                            keys),
                                    LIMIT);
            await(
                    () ->
                            assertThat(erasures)
                                    .allMatch(e -> e.progress().contains("table.customers")));
        }

        for (Purge each : erasures) assertThat(result(each.outcome()).remaining()).isEmpty();
        assertThat(result(last))
                .anyMatch(copy -> copy.contains("backups"))
                .anyMatch(copy -> copy.contains("customers, customers_history"));
        assertThat(purges() - purges).isBetween(1L, (long) erasures.size());
        assertNothingHasTheSecret();
        assertThat(reports.strings("SELECT command FROM customers_history WHERE key = 'finished'"))
                .isNotEmpty();
        assertThat(done(customers(0).state("cy", TIMEOUT))).isEqualTo("hello");
        assertThatOnlyTheDeletedAccountKeepsItsEvents();
        assertThat(once(Customer.Action.ECHO, "eventless", "new").orElseThrow()).isEqualTo("new");
        assertThat(once(Customer.Action.ECHO, "cy", "").toString()).contains("already used");
    }

    private void assertThatOnlyTheDeletedAccountKeepsItsEvents() throws IOException {
        assertThat(filesWithSecret(backup("erased"))).isEmpty();
        assertThat(succeed("export", "account")).isEmpty();
        assertThat(reports.strings("SELECT key FROM accounts_history")).containsOnly("transfer");
        CONSUMED.clear();

        succeed("outbox", "rewind", "ledger", "--to", "oldest");
        note("transfer", "again", false);

        await(
                () ->
                        assertThat(outboxes())
                                .filteredOn(each -> each.name().equals("ledger"))
                                .hasSize(2)
                                .allMatch(each -> each.events() == 0));
        await(
                () ->
                        assertThat(CONSUMED)
                                .containsExactly(
                                        "transfer 1 begun",
                                        "transfer 2 finished",
                                        "transfer 3 again"));
    }

    private static HostedPartitions<?, ?> shop(int node) {
        return hosts.running().get(node).partitioned(SHOP);
    }

    private static <T> T result(CompletionStage<Outcome<T>> outcome) {
        return outcome.toCompletableFuture().join().orElseThrow();
    }

    /** Each purge analyzes the journal once. */
    private static long purges() throws SQLException {
        return Long.parseLong(
                sql(0, "SELECT pg_stat_get_analyze_count('event_journal'::regclass)").get(0));
    }

    private static List<String> tablesWithSecret() {
        String query = "SELECT 1 FROM %s t WHERE t::text LIKE '%%%s%%'";
        return Stream.of(
                        "accounts",
                        "accounts_history",
                        "customers",
                        "customers_history",
                        "ringfence_table_position",
                        "pg_stats")
                .filter(table -> !reports.strings(query.formatted(table, SECRET)).isEmpty())
                .toList();
    }

    private static void assertNothingHasTheSecret() throws IOException {
        for (String node : SHOP.voters()) assertThat(filesWithSecret(root.resolve(node))).isEmpty();
        assertThat(tablesWithSecret()).isEmpty();
        assertThat(routesWithSecret()).isEmpty();
    }

    @Test
    @Order(4)
    void anErasureIsIncompleteWhileAnOutboxOrAnAbandonedTableHasTheEntity() throws Exception {
        addAndRemoveAHistory();
        submit(0, Customer.Action.BOUNCE, "dan", "hello").orElseThrow();
        submit(0, Customer.Action.MAIL, SECRET, SECRET).orElseThrow();
        submit(0, Customer.Action.BOUNCE, SECRET, SECRET).orElseThrow();
        submit(0, Customer.Action.SEND, SECRET, "receiver").orElseThrow();
        submit(0, Customer.Action.SEND, "dan", "cy").orElseThrow();
        await(() -> assertThat(deadLetters()).isEqualTo(4));
        await(
                () ->
                        assertThat(outboxes())
                                .noneMatch(
                                        o -> o.name().startsWith("to.") && o.oldest().isPresent()));
        reports.execute(
                """
                CREATE TABLE former AS SELECT '%s' AS key;
                INSERT INTO ringfence_table_position SELECT 'former/0', 'former', kind, position
                FROM ringfence_table_position WHERE name = 'customers/0'
                """
                        .formatted(SECRET));

        assertThat(run("root", "erase", "customer", SECRET))
                .as(terminal::err)
                .isEqualTo(Exit.INCOMPLETE);

        String report = terminal.out();
        assertThat(report)
                .startsWith("The erasure is incomplete")
                .contains("the outbox mails of", "the table former has rows")
                .contains("run ringfence outbox remove table.removed")
                .hasLineCount(6);
        Matcher remedy = REMEDY.matcher(report);
        for (int letters = 0; letters < 2; letters++) {
            assertThat(remedy.find()).as(report).isTrue();
            succeed(remedy.group(2).replace("ID", remedy.group(1)).split(" "));
        }
        String partition = "" + partitionOf(SECRET);
        Matcher mail = Pattern.compile("undelivered events: ([0-9/]+)").matcher(report);
        assertThat(mail.find()).isTrue();
        succeed("outbox", "skip", "mails", "--up-to", mail.group(1), "--partition", partition);
        reports.execute("DROP TABLE former");
        succeed("outbox", "remove", "table.removed");
        // The history of the receiver has the metadata of the message.
        Path file = Files.writeString(root.resolve("keys"), SECRET + "\r\nreceiver\n");

        assertThat(succeed("erase", "customer", "--file", file.toString()))
                .startsWith("Erased. Keys: 2. Deleted entities: 0.");

        assertNothingHasTheSecret();
        await(() -> assertThat(deadLetters()).as("of other entities").isEqualTo(2));
    }

    /** Its consumer stays in the feed of the secret's partition. */
    private static void addAndRemoveAHistory() {
        var table =
                StateTable.of("removed", Customer.class, reports.source())
                        .withHistory(Duration.ofDays(1));
        var added = Stream.of(0, 1, 2).map(node -> shop(node).addTable(table)).toList();
        String neighbour =
                Stream.iterate("fay", key -> key + "x")
                        .filter(key -> partitionOf(key) == partitionOf(SECRET))
                        .findFirst()
                        .orElseThrow();
        submit(0, Customer.Action.NAME, neighbour, "").orElseThrow();
        added.forEach(each -> each.close());
    }

    private static int partitionOf(String key) {
        return Partition.of("customer/" + key, 2);
    }

    private static long deadLetters() {
        return outboxes().stream().mapToLong(OutboxStatus::deadLetters).sum();
    }

    private static List<OutboxStatus> outboxes() {
        List<PartitionStatus> partitions = shop(0).cluster().toCompletableFuture().join();
        assertThat(partitions).allMatch(each -> each.leader().isPresent());
        return partitions.stream().flatMap(each -> each.outboxes().stream()).toList();
    }

    @Test
    @Order(5)
    void anErasureRefusesWhatWouldEraseNothing() throws IOException {
        String export = Files.writeString(root.resolve("export"), "{\"key\":\"bob\"}").toString();

        assertThat(run("root", "erase", "customer")).isEqualTo(Exit.USAGE);
        assertThat(run("root", "erase", "customer", "--file", export)).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("line 1", "--jsonl");
        assertThat(run("root", "erase", "customers", "bob")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("[account, customer]");
        assertThat(run("operator", "erase", "customer", "bob")).isEqualTo(Exit.REJECTED);
        assertThat(
                        shop(0).erase(Map.of("customer", List.of("")), LIMIT)
                                .toCompletableFuture()
                                .join())
                .isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    @Order(6)
    void aPurgeNeedsAnAdminTokenAndAllNodes() {
        assertThat(run("operator", "purge")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("admin token");

        // Each partition has the segment of the purge, and gets one with these changes.
        for (int n = 0; n < LATE; n++) {
            submit(0, Customer.Action.NAME, "late" + n, "" + n).orElseThrow();
        }
        snapshotOnAllReplicas();
        SERVERS.remove(2).close();
        hosts.stop("r3");

        assertThat(run("root", "purge")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("no purge", "start or remove r3");
        assertThat(run("root", "erase", "customer", "bob")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("no erasure", "start or remove r3");
    }

    @Test
    @Order(7)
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
                        assertThat(
                                        hosts.host("r3")
                                                .readiness()
                                                .toCompletableFuture()
                                                .join()
                                                .ready())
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
