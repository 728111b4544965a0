package io.ringfence.app.command;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringfence.CapturedLog;
import io.ringfence.Group;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.internal.Partition;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.internal.EntityQuery.Scan;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans, exports, imports and repairs, in three partitions on three nodes without an inspector. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EntityExportTest {
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Stock(), new Invoice(), new Basket())
                    .withPartitions(3)
                    .withVoters("r1", "r2", "r3");
    private static final String ADMIN = "admin-0123456789abcdef";
    private static final String READER = "reader-0123456789abcdef";
    private static final String ODD = "a/b \"ü\" 50%+#&😀";
    private static final int ARTICLES = 3_000;

    private static OperatorHttp server;
    private static EntityClient<Invoice.State, Invoice.Write, Boolean> invoices;

    /** The customers that a stricter release would refuse. */
    private static final Set<String> REFUSED = ConcurrentHashMap.newKeySet();

    @TempDir private static Path root;
    private static TestHosts hosts;
    private final Terminal terminal = new Terminal();

    static final class Invoice
            implements Entity<Invoice.State, Invoice.Write, Invoice.State, Boolean> {
        record State(String customer, BigDecimal total, long number) {
            State {
                if (REFUSED.contains(customer)) throw new IllegalArgumentException("no customer");
            }
        }

        record Write(String key, State state) {}

        @Override
        public String name() {
            return "invoice";
        }

        @Override
        public String key(Write command) {
            return command.key();
        }

        @Override
        public State empty() {
            return new State("", BigDecimal.ZERO, 0);
        }

        @Override
        public Decision<State, Boolean> decide(State state, Context context, Write command) {
            return Decision.persist(command.state(), true);
        }

        @Override
        public State apply(State state, State event) {
            return event;
        }
    }

    static final class Basket implements Entity<List<Basket.Item>, Basket.Fill, Integer, Boolean> {
        enum Status {
            OPEN,
            PAID
        }

        record Item(
                int number,
                long discountInCents,
                long shippingInCents,
                boolean giftWrapped,
                Status status) {}

        record Fill(int items) {}

        @Override
        public String name() {
            return "basket";
        }

        @Override
        public String key(Fill command) {
            return "of-" + command.items();
        }

        @Override
        public List<Item> empty() {
            return List.of();
        }

        @Override
        public Decision<Integer, Boolean> decide(List<Item> state, Context context, Fill command) {
            return Decision.persist(command.items(), true);
        }

        @Override
        public List<Item> apply(List<Item> state, Integer items) {
            return IntStream.range(0, items).mapToObj(i -> new Item(i, 0, 0, false, null)).toList();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        hosts = new TestHosts(root, TestSettings.PARTITIONS, List.of("r1"));
        for (String node : SHOP.voters()) hosts.start(node, SHOP);
        String tokens =
                "#BEGIN-TOKENS\n"
                        + ADMIN
                        + " name=ann all\n"
                        + READER
                        + " name=bob inspect operate\n#END-TOKENS\n";
        Token token = Token.read(Files.writeString(root.resolve("tokens"), tokens));
        server =
                OperatorHttp.start(
                        hosts.host("r1"), HttpListening.at("127.0.0.1", 0).withToken(token));
        invoices = hosts.host("r1").entities(Invoice.class);
        write("first", "ann");
    }

    @AfterAll
    static void stop() {
        server.close();
        hosts.close();
    }

    private static void write(String key, String customer) {
        done(
                invoices.submit(
                        new Invoice.Write(key, new Invoice.State(customer, BigDecimal.ONE, 1)),
                        TIMEOUT));
    }

    private static String line(String key, String customer) {
        return "{\"key\":\"%s\",\"state\":{\"customer\":\"%s\"}}".formatted(key, customer);
    }

    private static String file(byte[] content) throws IOException {
        return Files.write(Files.createTempFile(root, "lines", ".json"), content).toString();
    }

    private static String file(String... lines) throws IOException {
        return file(String.join("\n", lines).getBytes(UTF_8));
    }

    private int runAs(String token, String... line) {
        Map<String, String> environment = new HashMap<>(Terminal.environment(server.port()));
        environment.put("RINGFENCE_HTTP_TOKEN", token);
        return terminal.run(environment, line);
    }

    private String run(String... line) {
        assertThat(runAs(ADMIN, line)).as(terminal::err).isZero();
        return terminal.out().strip();
    }

    private String failure(int exit, String... line) {
        assertThat(runAs(ADMIN, line)).as(terminal::err).isEqualTo(exit);
        return terminal.err();
    }

    private static <S> List<List<String>> pages(
            EntityClient<S, ?, ?> client, String prefix, int limit) {
        List<List<String>> pages = new ArrayList<>();
        SortedMap<String, S> page = done(client.scan(prefix, "", limit, TIMEOUT));
        while (!page.isEmpty()) {
            pages.add(List.copyOf(page.keySet()));
            page = done(client.scan(prefix, page.lastKey(), limit, TIMEOUT));
        }
        return pages;
    }

    private static String keysAndStates(String exported) {
        return exported.replaceAll(
                ",\"revision\":1(,\"sequence\":\\d+)?,\"digest\":\"[0-9a-f]{16}\",\"timers\":\\{}",
                "");
    }

    private static String reason(CompletionStage<? extends Outcome<?>> outcome) {
        return ((Outcome.Rejected<?>) outcome.toCompletableFuture().join()).rejection().reason();
    }

    @Test
    void aScanMergesThePartitionsInKeyOrderAlsoInAService() {
        List<String> keys = List.of("s/", "s/1", "s/10", "s/2", "s/" + ODD, "s/😀", "s/～");
        Stream.concat(keys.stream(), Stream.of("s", "s0")).forEach(key -> write(key, key));
        var service =
                RingfenceClient.get(hosts.host("r2").system()).entities("shop", new Invoice());

        for (var client : List.of(invoices, service)) {
            assertThat(pages(client, "s/", 3))
                    .containsExactly(keys.subList(0, 3), keys.subList(3, 6), keys.subList(6, 7));
            assertThat(done(client.scan("s/", "s/11", 1, TIMEOUT)).get("s/2").customer())
                    .isEqualTo("s/2");
            assertThat(done(client.count("s/", TIMEOUT))).isEqualTo(7);
            assertThat(done(client.count("none", TIMEOUT))).isZero();
        }
        assertThat(reason(invoices.scan("", null, 1, TIMEOUT))).contains("not null");
        assertThat(reason(invoices.scan("", "", 0, TIMEOUT))).contains("at least 1");
    }

    @Test
    void aPageIsLimitedByBytesAndStillHasALargeEntity() {
        List<String> keys = IntStream.range(0, 7).mapToObj(i -> "large/" + i).toList();
        keys.forEach(key -> write(key, "x".repeat(100_000)));

        List<List<String>> pages = pages(invoices, "large/", 100);

        assertThat(pages).hasSizeGreaterThan(2).flatMap(page -> page).isEqualTo(keys);
        assertThat(run("export", "invoice", "large/").lines())
                .hasSize(7)
                .allMatch(line -> line.length() > 100_000);
    }

    @Test
    @SuppressWarnings("unchecked") // each group of entities has these types
    void aScanForAnotherNumberOfPartitionsIsRejected() {
        var partitions =
                (PartitionedClient<Object, EntityReply>) hosts.host("r1").partitioned(SHOP);
        Scan stale = new Scan("invoice", "", "", 1, 2, Scan.Form.KEYS);

        assertThat(partitions.queryAll(stale, TIMEOUT).toCompletableFuture().join())
                .hasSize(3)
                .allMatch(
                        each ->
                                each instanceof Outcome.Rejected<?> r
                                        && Partition.isMisrouted(r.rejection()));
        assertThat(done(invoices.count("first", TIMEOUT))).isOne();
    }

    @Test
    void anUnreadableStateIsNamedExportedAndRepaired() throws IOException {
        List.of("u/1", "u/2", "u/3", "u/4").forEach(key -> write(key, key));
        REFUSED.addAll(List.of("u/2", "u/4"));

        assertThat(done(invoices.scan("u/", "", 9, TIMEOUT))).containsOnlyKeys("u/1");
        assertThat(reason(invoices.scan("u/", "u/1", 9, TIMEOUT)))
                .contains("invoice/u/2", "no customer");
        List<String> skipped = new CopyOnWriteArrayList<>();
        assertThat(done(invoices.scan("u/", "u/1", 1, TIMEOUT, skipped::add)))
                .containsOnlyKeys("u/3");
        assertThat(done(invoices.scan("u/", "u/3", 9, TIMEOUT, skipped::add))).isEmpty();
        assertThat(skipped).containsExactly("u/2", "u/4");
        List<String> decoders = new CopyOnWriteArrayList<>();
        done(
                invoices.scan(
                        "u/",
                        "u/1",
                        1,
                        TIMEOUT,
                        key -> decoders.add(Thread.currentThread().getName())));
        assertThat(decoders).singleElement().asString().startsWith("ringfence-callbacks");
        assertThat(run("export", "invoice", "u/", "--count")).isEqualTo("4");
        String exported = run("export", "invoice", "u/");
        assertThat(terminal.err()).contains("exported 4 entities, 2 of them as stored");
        assertThat(exported.lines().toList().get(1))
                .contains("\"customer\":\"u/2\"", "\"unreadable\":", "no customer");
        assertThat(failure(2, "import", "invoice", file(exported)))
                .contains("line 2", "remove the field unreadable");

        assertThat(failure(1, "entity", "replace", "invoice", "u/2", "{\"customer\":\"u/4\"}"))
                .contains("cannot read this state", "no customer");
        String state = file("{\r\n \"customer\": \"bob\"\r\n}".getBytes(UTF_16));
        assertThat(run("entity", "replace", "invoice", "u/2", "--file", state))
                .isEqualTo("replaced invoice/u/2");
        assertThat(run("entity", "delete", "invoice", "u/4")).isEqualTo("deleted invoice/u/4");

        assertThat(done(invoices.scan("u/", "", 9, TIMEOUT)).values())
                .map(Invoice.State::customer)
                .containsExactly("u/1", "bob", "u/3");
        assertThat(failure(1, "entity", "delete", "invoice", "u/4")).contains("does not exist");
    }

    @Test
    void aWaitSeesARepair() {
        write("watched", "ann");
        CompletableFuture<Void> started = new CompletableFuture<>();
        var wait =
                invoices.await(
                        "watched",
                        TIMEOUT,
                        state -> {
                            started.complete(null);
                            return state.customer().equals("bob");
                        });
        started.join();

        run("entity", "replace", "invoice", "watched", "{\"customer\":\"bob\"}");

        assertThat(done(wait).customer()).isEqualTo("bob");
    }

    @Test
    void anExportIsImportedWithEveryDigitAndField() throws IOException {
        var exact =
                new Invoice.State(
                        ODD + "\n", new BigDecimal("0.12345678901234567890100"), Long.MAX_VALUE);
        done(invoices.submit(new Invoice.Write("e/" + ODD, exact), TIMEOUT));
        done(invoices.submit(new Invoice.Write("e/0", new Invoice.State("", null, 0)), TIMEOUT));

        String exported = run("export", "invoice", "e/");
        assertThat(keysAndStates(exported))
                .startsWith(
                        "{\"key\":\"e/0\",\"state\":"
                                + "{\"customer\":\"\",\"number\":0,\"total\":null}}\n")
                .contains(":0.12345678901234567890100}", ":9223372036854775807,");

        assertThat(run("import", "invoice", file(exported.replace("\"e/", "\"f/"))))
                .isEqualTo("imported 2 entities");
        assertThat(done(invoices.state("f/" + ODD, TIMEOUT))).isEqualTo(exact);
        assertThat(run("export", "invoice", "f/").replace("\"f/", "\"e/")).isEqualTo(exported);
    }

    @Test
    void anImportCreatesOnlyUnlessItReplaces() throws IOException {
        write("r/1", "live");
        String lines = file(line("r/1", "old"), line("r/2", "first"), line("r/2", "last"));

        assertThat(run("import", "invoice", lines))
                .isEqualTo("imported 1 entity, and kept 2 existing (see --replace)");
        assertThat(run("export", "invoice", "r/")).contains("live", "first");
        assertThat(run("import", "invoice", lines, "--replace"))
                .isEqualTo("imported 2 entities, and found 1 equal");
        assertThat(run("export", "invoice", "r/")).contains("old", "last");
    }

    @Test
    void linesAreReadAsPeopleSaveThem() throws IOException {
        String text =
                line("p/%1$d", "é")
                        + "\r\n\r\n  { \"state\" : {\"customer\":\"é\"}, \"key\" : 7%1$d }\r";

        List<byte[]> files =
                List.of(
                        ("\uFEFF" + text.formatted(0)).getBytes(UTF_8),
                        text.formatted(1).getBytes(UTF_16),
                        ("\uFEFF" + text.formatted(2)).getBytes(StandardCharsets.UTF_16LE));
        for (byte[] each : files) {
            assertThat(run("import", "invoice", file(each))).isEqualTo("imported 2 entities");
        }

        assertThat(done(invoices.scan("7", "", 9, TIMEOUT)))
                .containsOnlyKeys("70", "71", "72")
                .allSatisfy((key, state) -> assertThat(state.customer()).isEqualTo("é"));
    }

    /** With all fields, the smaller basket exceeds a command, and the larger one also a reply. */
    @ParameterizedTest
    @ValueSource(ints = {3_000, 13_000})
    void aLineOfManyBlankFieldsIsImportedAgain(int items) throws IOException {
        var baskets = hosts.host("r1").entities(Basket.class);
        done(baskets.submit(new Basket.Fill(items), TIMEOUT));

        String exported = run("export", "basket", "of-" + items);
        assertThat(run("import", "basket", file(exported.replace("\"of-", "\"copy-"))))
                .isEqualTo("imported 1 entity");

        assertThat(done(baskets.state("copy-" + items, TIMEOUT)))
                .isEqualTo(new Basket().apply(List.of(), items));
    }

    @Test
    void noValueOfAnOperatorIsCoerced() throws IOException {
        String line = "{\"key\":\"exact\",\"state\":[%s]}";
        run("import", "basket", file(line.formatted("{\"number\":1200.0,\"status\":\"PAID\"}")));

        assertThat(
                        failure(
                                2,
                                "import",
                                "basket",
                                file(line.formatted("{\"status\":0}")),
                                "--replace"))
                .contains("line 1", "0 is not one of [OPEN, PAID] (at 0 → \"status\")");
        assertThat(failure(1, "entity", "replace", "basket", "exact", "[{\"number\":null}]"))
                .contains("null is not an integer");
        assertThat(done(hosts.host("r1").entities(Basket.class).state("exact", TIMEOUT)))
                .containsExactly(new Basket.Item(1200, 0, 0, false, Basket.Status.PAID));
    }

    @Test
    void anArrayIsImportedWithEveryDigit() throws IOException {
        String first =
                "{\"key\":\"a/1\",\n \"state\":{\"customer\":\"é\",\"number\":9007199254740993}}";

        assertThat(
                        failure(
                                2,
                                "import",
                                "invoice",
                                file("[" + first + "," + line("a/2", "x") + ",{}]")))
                .contains(
                        "element 3 (line 2) cannot be imported",
                        "Up to element 2 (line 2) it has imported 2");
        assertThat(done(invoices.state("a/1", TIMEOUT)))
                .isEqualTo(new Invoice.State("é", null, 9007199254740993L));
    }

    @Test
    void aBadLineIsNamedAndEndsTheImport() throws IOException {
        Map<String, String> problems =
                Map.of(
                        "7",
                        "is not an object",
                        "{",
                        ", in line 4",
                        "{\"key\":\"b/2\"}",
                        "has no state",
                        "{\"key\":\"b/2\",\"value\":1}",
                        "the field \"value\"",
                        line("", "x"),
                        "1 to 512 characters",
                        "{\"key\":\"b/2\",\"state\":{\"number\":NaN}}",
                        "Non-standard token 'NaN'\n",
                        "{\"key\":\"b/2\",\"state\":{\"customer\":\"x\",\"custmer\":1}}",
                        "custmer",
                        "{\"key\":\"b/2\",\"state\":{\"customer\":\"x\",\"number\":1.5}}",
                        "1.5",
                        "{\"key\":\"b/2\",\"state\":{\"number\":1,\"number\":2}}",
                        "Duplicate",
                        "{\"key\":\"b/2\",\"state\":null}",
                        "null");

        for (var problem : problems.entrySet()) {
            String lines = file(line("b/1", "x"), "", problem.getKey(), line("b/4", "x"));
            assertThat(failure(2, "import", "invoice", lines))
                    .contains("line 3 cannot be imported", problem.getValue());
        }
        assertThat(
                        failure(
                                2,
                                "import",
                                "invoice",
                                file(line("b/2", "é").getBytes(StandardCharsets.ISO_8859_1))))
                .contains("line 1", "not UTF-8");
        assertThat(failure(1, "import", "invoice", file(line("b/2", "x".repeat(1 << 20)))))
                .contains("line 1", "too large", "the limit is 1048576 bytes");
        assertThat(failure(2, "import", "invoice", file("", line("b/2", "x".repeat(2 << 20)))))
                .contains("line 2", "has more than 1,572,864 bytes");
        assertThat(done(invoices.scan("b/", "", 9, TIMEOUT))).containsOnlyKeys("b/1");
    }

    @Test
    void mistakenCommandsSayWhatToDo() throws IOException {
        assertThat(failure(2, "export")).contains("export KIND");
        assertThat(failure(2, "import", file(line("a", "b")))).contains("import KIND");
        assertThat(failure(1, "export", "cart")).contains("one of basket, invoice, stock");
        assertThat(failure(1, "import", "cart", file("")))
                .contains("one of basket, invoice, stock");
        assertThat(failure(1, "entity", "delete", "invoice", "first", "--digest", ""))
                .contains("16 characters");
    }

    @Test
    void onlyAnAdminTokenChangesEntities() throws IOException {
        assertThat(runAs(READER, "export", "invoice", "first")).as(terminal::err).isZero();

        for (List<String> line :
                List.of(
                        List.of("import", "invoice", file(line("t", "x"))),
                        List.of("entity", "replace", "invoice", "first", "{}"),
                        List.of("entity", "delete", "invoice", "first"))) {
            assertThat(runAs(READER, line.toArray(String[]::new))).isOne();
            assertThat(terminal.err()).contains("'bob'", "use an admin token");
        }

        CapturedLog audit = new CapturedLog("io.ringfence.http.Audit", Level.INFO);
        try (audit) {
            run("import", "invoice", file(line("t\\n", "x")));
            run("entity", "delete", "invoice", "t\n");
        }
        assertThat(audit.lines())
                .contains(
                        "the token 'ann' imports entities of the kind invoice in the group shop",
                        "the token 'ann' deletes the entity \"invoice/t\\n\" in the group shop");
    }

    /** Runs last, because it stops a node. */
    @Test
    @Order(Integer.MAX_VALUE)
    void anImportAndAScanOutlastANode() throws IOException {
        List<String> keys = IntStream.range(0, ARTICLES).mapToObj("%05d"::formatted).toList();
        String lines =
                file(
                        keys.stream()
                                .map("{\"key\":\"%s\",\"state\":7}"::formatted)
                                .toArray(String[]::new));
        var stock = hosts.host("r1").entities(Stock.class);
        CompletionStage<Void> stopped =
                stock.await(keys.get(10), TIMEOUT, items -> items == 7)
                        .thenRunAsync(hosts.host("r3")::close);

        run("import", "stock", lines);
        assertThat(pages(stock, "", 200))
                .allMatch(page -> page.size() == 200)
                .flatMap(page -> page)
                .isEqualTo(keys);

        stopped.toCompletableFuture().join();
        assertThat(done(stock.count("", TIMEOUT))).isEqualTo(ARTICLES);
        assertThat(keysAndStates(run("export", "stock")))
                .isEqualTo(Files.readString(Path.of(lines)));
    }
}
