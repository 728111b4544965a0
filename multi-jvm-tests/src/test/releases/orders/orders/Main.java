package orders;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.Rejection;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import javax.sql.DataSource;

/**
 * A node of the service. A client posts a command to the name of its class, as in /Order.Pay, and
 * may add the header Idempotency-Key.
 */
public final class Main {
    private static final Duration WITHIN = Duration.ofSeconds(3);
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Response(int status, String outcome, String detail) {}

    private Main() {}

    /**
     * @param arguments the data directory, the ports for operators and for clients, the number of
     *     partitions, and the URL, user and password of the database
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[4]);
        pool.setUsername(arguments[5]);
        pool.setPassword(arguments[6]);
        pool.setMaximumPoolSize(6);
        pool.setConnectionTimeout(1_000);
        pool.setInitializationFailTimeout(-1);
        var shop =
                Group.of("shop", new Customer(), new Order())
                        .withPartitions(Integer.parseInt(arguments[3]))
                        .withVoters("r1", "r2", "r3");
        var orders = StateTable.of("orders", Order.class, pool).withHistory(Duration.ofDays(1));
        var host =
                ReplicaSetup.of(shop, Path.of(arguments[0]))
                        .withTable(shop, StateTable.of("customers", Customer.class, pool))
                        .withTable(shop, orders)
                        .withOutbox(shop, payments(pool))
                        .withOutbox(shop, parcels(pool))
                        .withOutbox(shop, ledger(pool))
                        .start();
        var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[2]));
        HttpServer server = HttpServer.create(address, 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", exchange -> respond(exchange, handle(host, exchange)));
        server.start();
        OperatorHttp.start(host, "127.0.0.1", Integer.parseInt(arguments[1]));
    }

    private static EntityOutbox<Order.Paid> payments(DataSource pool) {
        String insert = "INSERT INTO payments VALUES (?, ?)";
        return EntityOutbox.jdbc(
                "payments",
                Order.Paid.class,
                pool,
                (sql, id, next) -> update(sql, insert, id, next.event().cents()));
    }

    /** The table stands for another service, which takes each idempotency key once. */
    private static EntityOutbox<Order.Paid> parcels(DataSource pool) {
        String insert = "INSERT INTO parcels VALUES (?, ?) ON CONFLICT DO NOTHING";
        return EntityOutbox.each(
                "parcels",
                Order.Paid.class,
                DeliveryPolicy.DEFAULT
                        .withConcurrencyByEntity(4)
                        .withBackoff(Duration.ofMillis(100), Duration.ofSeconds(2)),
                (id, next) -> {
                    try (Connection sql = pool.getConnection()) {
                        update(sql, insert, id, next.key());
                    }
                    return Optional.of(new Order.Ship(id));
                });
    }

    /** A read model with a row for each event of an order. */
    private static EntityOutbox<Order.Event> ledger(DataSource pool) {
        return EntityOutbox.jdbcBatches("ledger", Order.Event.class, pool, Main::record)
                .fromOldest();
    }

    private static void record(Connection sql, List<Published<Order.Event>> batch)
            throws SQLException {
        try (PreparedStatement insert =
                sql.prepareStatement("INSERT INTO ledger VALUES (?, ?, ?, ?)")) {
            for (Published<Order.Event> next : batch) {
                insert.setString(1, next.entityKey());
                insert.setLong(2, next.sequence());
                insert.setLong(3, next.time().toEpochMilli());
                insert.setString(4, nameOf(next.event()));
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    private static String nameOf(Order.Event event) {
        if (event instanceof Order.Changed e) return e.status().name();
        if (event instanceof Order.Noted e) return "Noted" + e.texts().hashCode();
        return event.getClass().getSimpleName();
    }

    private static void update(Connection sql, String text, Object... values) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(text)) {
            for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
            statement.executeUpdate();
        }
    }

    private static Response handle(ReplicaHost<?, ?> host, HttpExchange exchange)
            throws IOException {
        String name = exchange.getRequestURI().getPath().substring(1).replace('.', '$');
        Object command;
        try {
            command = JSON.readValue(exchange.getRequestBody(), Class.forName("orders." + name));
        } catch (ClassNotFoundException | JacksonException e) {
            return new Response(501, "rejected", "this release does not know it: " + e);
        }
        Outcome<?> outcome =
                submit(host, command, exchange.getRequestHeaders().getFirst("Idempotency-Key"));
        if (outcome instanceof Outcome.Done) {
            return new Response(200, "done", String.valueOf(outcome.orElseThrow()));
        }
        if (!(outcome instanceof Outcome.Rejected<?> rejected)) {
            return new Response(504, "unknown", outcome.toString());
        }
        return new Response(status(rejected.rejection()), "rejected", outcome.toString());
    }

    private static int status(Rejection rejection) {
        if (rejection.awaitsUpgrade()) return 501;
        if (rejection.full()) return 507;
        if (rejection instanceof Rejection.NotServing) return 503;
        return rejection instanceof Rejection.Overloaded ? 429 : 409;
    }

    @SuppressWarnings("unchecked") // a command is a member of its kind
    private static Outcome<Object> submit(ReplicaHost<?, ?> host, Object command, String key) {
        Class<?> kind = command.getClass().getEnclosingClass();
        var entities = host.entities((Class<Entity<Object, Object, Object, Object>>) kind);
        Map<String, String> metadata = Map.of("client", "soak");
        var outcome =
                key == null
                        ? entities.submit(command, metadata, WITHIN)
                        : entities.submit(command, key, metadata, WITHIN);
        return outcome.toCompletableFuture().join();
    }

    private static void respond(HttpExchange exchange, Response response) throws IOException {
        byte[] body = JSON.writeValueAsBytes(response);
        try (exchange) {
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
