package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The credentials for the PostgreSQL of a running node. */
public record Login(String url, String user, String password) {
    private static final int PORT_LINE = 3;

    public static Login to(Node node) {
        return to(node.dataDirectory());
    }

    public static Login to(Path dataDirectory) {
        Path postgres = dataDirectory.resolve("postgres");
        try {
            String port = Files.readAllLines(postgres.resolve("postmaster.pid")).get(PORT_LINE);
            String password = Files.readString(postgres.resolve("ringfence.password")).strip();
            String url = "jdbc:postgresql://127.0.0.1:" + port + "/ringfence";
            return new Login(url, "ringfence", password);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As command-line options. */
    public List<String> options() {
        return List.of("--jdbc-url", url, "--jdbc-user", user, "--jdbc-password", password);
    }

    public void run(String... statements) {
        try (Connection connection = DriverManager.getConnection(url, user, password);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException("the database refuses: " + e.getMessage(), e);
        }
    }

    /** Runs the statement in a transaction, which stays open while the work runs. */
    public void during(String sql, Runnable work) {
        try (Connection connection = DriverManager.getConnection(url, user, password);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(sql);
            work.run();
            connection.commit();
        } catch (SQLException e) {
            throw new IllegalStateException("the database refuses: " + e.getMessage(), e);
        }
    }

    /** The first column of a query's result. */
    public List<String> column(String query) {
        try (Connection connection = DriverManager.getConnection(url, user, password);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            List<String> column = new ArrayList<>();
            while (row.next()) column.add(row.getString(1));
            return column;
        } catch (SQLException e) {
            throw new IllegalStateException("the database refuses: " + e.getMessage(), e);
        }
    }
}
