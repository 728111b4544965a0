package io.ringfence.multijvm.orders;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.sample.OwnDatabase;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The service's own PostgreSQL, with its tables of states and the rows that its outboxes write. */
final class OrdersDatabase implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String HISTORY =
            """
            SELECT key, after FROM (
              SELECT DISTINCT ON (key) key, after FROM orders_history
              WHERE key IS NOT NULL ORDER BY key, id DESC
            ) latest WHERE after IS NOT NULL
            """;

    /** A second row makes the value differ. */
    private static final String PAYMENTS = "SELECT key, sum(cents) FROM payments GROUP BY key";

    private static final String PARCELS = "SELECT key, count(*) FROM parcels GROUP BY key";

    private final OwnDatabase server;
    private final Login admin;
    private final Login login;

    OrdersDatabase(Path directory) throws InterruptedException {
        server = new OwnDatabase(directory);
        admin = Login.to(directory);
        admin.run("CREATE DATABASE reports");
        String url = admin.url().replace("/ringfence", "/reports");
        login = new Login(url, admin.user(), admin.password());
        login.run(
                "CREATE TABLE payments (key text, cents bigint)",
                "CREATE TABLE parcels (key text, idempotency_key text PRIMARY KEY)");
    }

    Login login() {
        return login;
    }

    /** Ends all connections, and refuses new ones while the work runs. */
    void down(Runnable work) {
        admin.run(
                "ALTER DATABASE reports ALLOW_CONNECTIONS false",
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'reports'");
        work.run();
        admin.run("ALTER DATABASE reports ALLOW_CONNECTIONS true");
    }

    /** Removes the rows of the events that a restored group has lost. */
    void keepOnly(List<String> paidOrders) {
        String lost = " WHERE key <> ALL ('{" + String.join(",", paidOrders) + "}')";
        login.run("DELETE FROM payments" + lost, "DELETE FROM parcels" + lost);
    }

    void eraseHistory(String key) {
        login.run("DELETE FROM orders_history WHERE key = '" + key + "'");
    }

    Map<Fact, String> facts(List<String> kinds) {
        Map<Fact, String> facts = new HashMap<>();
        for (String kind : kinds) {
            if (exists(kind + "s")) {
                read("SELECT key, state FROM " + kind + "s", "row", kind, facts);
            }
        }
        if (exists("orders_history")) read(HISTORY, "history", "order", facts);
        read(PAYMENTS, "payments", "order", facts);
        read(PARCELS, "parcels", "order", facts);
        return facts;
    }

    /** The rows that are marked as unreadable, or are not in the form of that release. */
    List<String> outdatedRows(boolean migrated) {
        String orders = "SELECT o::text FROM orders o WHERE unreadable IS NOT NULL OR ";
        String customers = "SELECT c::text FROM customers c WHERE unreadable IS NOT NULL";
        String form = "state->'price' IS " + (migrated ? "NULL" : "NOT NULL");
        return login.column(orders + form + " UNION ALL " + customers);
    }

    private boolean exists(String table) {
        return login.column("SELECT to_regclass('" + table + "')").get(0) != null;
    }

    private void read(String query, String place, String kind, Map<Fact, String> facts) {
        for (String row : login.column("SELECT k || ' ' || v FROM (" + query + ") t (k, v)")) {
            String[] words = row.split(" ", 2);
            try {
                String value = Fact.text(JSON.readTree(words[1]));
                facts.put(new Fact(place, kind + "/" + words[0]), value);
            } catch (JsonProcessingException e) {
                throw new AssertionError("invalid JSON in " + row, e);
            }
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
