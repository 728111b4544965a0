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

    /** A decision that changes nothing has no states, even after a gap, but has a revision. */
    private static final String HISTORY =
            """
            SELECT key, after FROM (
              SELECT DISTINCT ON (key) key, after FROM orders_history
              WHERE key IS NOT NULL
                AND (before IS NOT NULL OR after IS NOT NULL OR (gap AND after_revision IS NULL))
              ORDER BY key, id DESC
            ) latest WHERE after IS NOT NULL
            """;

    /** A second row makes the value differ. */
    private static final String PAYMENTS = "SELECT key, sum(cents) FROM payments GROUP BY key";

    private static final String PARCELS = "SELECT key, count(*) FROM parcels GROUP BY key";

    /** A sequence number that is missing or repeated makes the value differ. */
    private static final String LEDGER =
            """
            SELECT key || ' ' || string_agg(
              CASE sequence WHEN n THEN name ELSE name || '@' || sequence END, ' ' ORDER BY n)
            FROM (SELECT *, row_number() OVER (PARTITION BY key ORDER BY sequence) n FROM ledger) l
            GROUP BY key
            """;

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
                "CREATE TABLE ledger (key text, sequence bigint, millis bigint, name text)",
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

    /** The tables that contain the text, and {@code pg_stats} if its samples do. */
    List<String> tablesWith(String text) {
        String tables =
                "SELECT tablename FROM pg_tables WHERE schemaname = 'public' UNION SELECT"
                        + " 'pg_stats'";
        String search = "SELECT 1 FROM %s t WHERE strpos(t::text, '%s') > 0 LIMIT 1";
        return login.column(tables).stream()
                .filter(table -> !login.column(search.formatted(table, text)).isEmpty())
                .toList();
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
        for (String row : login.column(LEDGER)) {
            List<String> words = List.of(row.split(" ", -1));
            Fact fact = new Fact(Fact.LEDGER, "order/" + words.get(0));
            facts.put(fact, Fact.text(words.subList(1, words.size())));
        }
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
