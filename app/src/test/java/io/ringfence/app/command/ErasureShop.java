package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.Secret.SECRET;
import static io.ringfence.Secret.hasSecret;
import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.PartitionStatus;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.persistence.Journal;
import io.ringfence.protocol.EntryId;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Three nodes with embedded databases, tables with histories and a consumer, for {@link
 * ErasureTest}.
 */
final class ErasureShop {
    static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Customer(), new Account())
                    .withPartitions(2)
                    .withVoters("r1", "r2", "r3");

    /** A backup keeps its snapshot for ten of these intervals, and a purge waits for that. */
    private static final Config SETTINGS =
            ConfigFactory.parseString("ringfence { inspector = on, snapshots.retransmit = 200 ms }")
                    .withFallback(TestSettings.PARTITIONS);

    static final List<OperatorHttp> SERVERS = new ArrayList<>();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final EntityOutbox<String> BOUNCES =
            EntityOutbox.each(
                    "bounces",
                    String.class,
                    DeliveryPolicy.DEFAULT.withAttempts(1),
                    (key, next) -> {
                        throw new IOException("no mailbox for " + next.event());
                    });

    /** What the consumer of accounts has had, as the key, the sequence number and the text. */
    static final Queue<String> CONSUMED = new ConcurrentLinkedQueue<>();

    private static final EntityOutbox<Account.Noted> LEDGER =
            EntityOutbox.batches(
                            "ledger",
                            Account.Noted.class,
                            batch ->
                                    batch.forEach(
                                            each ->
                                                    CONSUMED.add(
                                                            each.entityKey()
                                                                    + " "
                                                                    + each.sequence()
                                                                    + " "
                                                                    + each.event().text())))
                    .fromOldest();

    static Path root;
    static ReadModel reports;
    static TestHosts hosts;

    private ErasureShop() {}

    public static final class Customer implements Entity<String, Customer.Command, String, String> {
        public enum Action {
            NAME,
            MAIL,
            BOUNCE,
            REMIND,
            SEND,
            FAIL,
            ECHO,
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
                case BOUNCE -> Decision.publish("bounces").persist(c.text(), "");
                case REMIND ->
                        Decision.schedule("reminder", context.time().plus(Duration.ofDays(1)))
                                .reply("");
                case SEND -> send(new Command(Action.FAIL, c.text(), state)).reply("");
                case FAIL -> throw new IllegalArgumentException("refused for " + state);
                case ECHO -> Decision.reply(c.text());
                case DELETE -> delete().reply("");
            };
        }

        @Override
        public String apply(String state, String event) {
            return event;
        }

        @Override
        public Decision<String, String> onTimer(
                String state, Context context, String key, String timer) {
            return Decision.reply("");
        }
    }

    /** Keeps its events for ever. */
    public static final class Account
            implements Entity<String, Account.Note, Account.Noted, String> {
        public record Note(String id, String text, boolean closes) {}

        public record Noted(String text) {}

        @Override
        public String name() {
            return "account";
        }

        @Override
        public Duration retention() {
            return ChronoUnit.FOREVER.getDuration();
        }

        @Override
        public String key(Note command) {
            return command.id();
        }

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<Noted, String> decide(String state, Context context, Note note) {
            Noted event = new Noted(note.text());
            return note.closes() ? delete().persist(event, "") : Decision.persist(event, "");
        }

        @Override
        public String apply(String state, Noted event) {
            return event.text();
        }
    }

    static void note(String id, String text, boolean closes) {
        hosts.host("r1")
                .entities(Account.class)
                .submit(new Account.Note(id, text, closes), Map.of("user", id), TIMEOUT)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    static void start(Path directory) throws Exception {
        root = directory;
        hosts = new TestHosts(root, SETTINGS, List.of("r1"));
        reports = new ReadModel(root.resolve("reports"));
        Files.writeString(
                root.resolve("tokens"),
                """
                #BEGIN-TOKENS
                root name=root all
                operator name=operator operate inspect
                #END-TOKENS
                """);
        for (int node = 0; node < SHOP.voters().size(); node++) start(node);
        TestHosts.awaitPreferredLeaders(hosts.host("r1"), SHOP);
    }

    static void start(int number) throws IOException, InterruptedException {
        String node = SHOP.voters().get(number);
        var table = StateTable.of("customers", Customer.class, reports.source());
        var accounts = StateTable.of("accounts", Account.class, reports.source());
        hosts.start(
                hosts.setup(node, SHOP)
                        .withTable(SHOP, table.withHistory(Duration.ofDays(1)))
                        .withTable(SHOP, accounts.withHistory(Duration.ofDays(1)))
                        .withOutbox(SHOP, LEDGER)
                        .withOutbox(SHOP, BOUNCES));
        HttpListening listening =
                HttpListening.at("127.0.0.1", 0).withToken(Token.read(root.resolve("tokens")));
        SERVERS.add(OperatorHttp.start(hosts.host(node), listening));
    }

    static void stop() {
        SERVERS.forEach(OperatorHttp::close);
        hosts.close();
        reports.close();
    }

    static EntityClient<String, Customer.Command, String> customers(int node) {
        return hosts.running().get(node).entities(Customer.class);
    }

    static Outcome<String> submit(int node, Customer.Action action, String id, String text) {
        Map<String, String> metadata =
                id.equals("ann") || id.contains(SECRET) ? Map.of("user", SECRET) : Map.of();
        return customers(node)
                .submit(new Customer.Command(action, id, text), metadata, TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    /** Submits the command with the same idempotency key as each other one. */
    static Outcome<String> once(Customer.Action action, String id, String text) {
        return customers(1)
                .submit(new Customer.Command(action, id, text), "key", TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    static void snapshotOnAllReplicas() {
        var shop = hosts.host("r1").partitioned(SHOP);
        List<EntryId> expected = new ArrayList<>();
        for (Outcome<EntryId> marker : shop.snapshot(TIMEOUT).toCompletableFuture().join()) {
            expected.addAll(Collections.nCopies(hosts.running().size(), marker.orElseThrow()));
        }
        await(
                () ->
                        assertThat(shop.cluster().toCompletableFuture().join())
                                .flatMap(PartitionStatus::replicas)
                                .map(ReplicaStatus::snapshot)
                                .isEqualTo(expected));
    }

    /** The files of the journal, of its TOAST table, and of the statistics. */
    static List<String> relationFiles(int node) throws SQLException {
        return sql(
                node,
                "SELECT current_setting('data_directory') || '/' ||"
                    + " pg_relation_filepath(unnest(ARRAY[oid, reltoastrelid])) FROM pg_class WHERE"
                    + " relname = 'event_journal'");
    }

    static List<String> sql(int node, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection =
                        Journal.database(hosts.running().get(node).system().settings().config())
                                .connect(TIMEOUT);
                Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) return rows;
            try (ResultSet row = statement.getResultSet()) {
                while (row.next()) rows.add(row.getString(1));
            }
        }
        return rows;
    }

    static List<String> routesWithSecret() {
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
}
