package io.ringfence.multijvm.effects;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.OwnDatabase;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** What the service calls: a bank, and a real PostgreSQL with its read model. */
final class SeatsPartners implements AutoCloseable {
    /** A row of the read model. */
    record Row(String seat, String status, Instant until, Instant at) {}

    /** The idempotency key of each call of the bank. */
    final List<String> charges = new CopyOnWriteArrayList<>();

    /** The bank responds once this is complete. */
    volatile CompletableFuture<Void> bankOpens = CompletableFuture.completedFuture(null);

    private final HttpServer bank;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final OwnDatabase postgres;
    private final String url;

    /** Stays open, because each new connection costs a process and a login. */
    private final Connection reader;

    SeatsPartners(Path data) throws IOException, InterruptedException, SQLException {
        postgres = new OwnDatabase(data);
        administer("CREATE DATABASE seats");
        url = postgres.database().address().replaceFirst("/[^/]*$", "/seats");
        reader = connect();
        try (Statement statement = reader.createStatement()) {
            statement.execute(
                    Files.readString(
                            SeatsRelease.EXAMPLE.resolve("src/main/resources/schema.sql")));
        }
        bank = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        bank.setExecutor(threads);
        bank.createContext("/", this::charge);
        bank.start();
    }

    private void charge(HttpExchange exchange) throws IOException {
        try (exchange) {
            charges.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
            bankOpens.join();
            exchange.sendResponseHeaders(200, -1);
        }
    }

    /** The options by which a node finds both. */
    List<String> options() {
        return List.of(
                "-Dseats.bank=http://127.0.0.1:" + bank.getAddress().getPort() + "/",
                "-Dseats.database.url=" + url,
                "-Dseats.database.user=" + postgres.database().user(),
                "-Dseats.database.password=" + postgres.database().password());
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(
                url, postgres.database().user(), postgres.database().password());
    }

    private void administer(String command) throws SQLException {
        try (Connection sql = postgres.database().connect(TestCluster.FORMING);
                Statement statement = sql.createStatement()) {
            statement.execute(command);
        }
    }

    /** How many sessions meet that condition on {@code pg_stat_activity}. */
    long sessions(String condition) {
        try (Statement statement = reader.createStatement();
                ResultSet found =
                        statement.executeQuery(
                                "SELECT count(*) FROM pg_stat_activity WHERE " + condition)) {
            found.next();
            return found.getLong(1);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** The rows with that status, in the order in which they were written. */
    List<Row> rows(String status) {
        try (Statement statement = reader.createStatement();
                ResultSet found =
                        statement.executeQuery(
                                "SELECT seat, status, held_until, changed_at FROM seat_history"
                                        + " ORDER BY n")) {
            List<Row> rows = new ArrayList<>();
            while (found.next()) {
                rows.add(
                        new Row(
                                found.getString(1),
                                found.getString(2),
                                found.getTimestamp(3).toInstant(),
                                found.getTimestamp(4).toInstant()));
            }
            return rows.stream().filter(row -> row.status().equals(status)).toList();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    List<String> seats(String status) {
        return rows(status).stream().map(Row::seat).toList();
    }

    @Override
    public void close() throws SQLException {
        bankOpens.complete(null);
        bank.stop(0);
        threads.shutdown();
        reader.close();
        postgres.close();
    }
}
