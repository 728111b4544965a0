package carts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/** A local substitute for the PostgreSQL that your service already has. */
public record LocalDatabase(DataDirectory directory, EmbeddedPostgres server)
        implements AutoCloseable {

    public static void main(String[] arguments)
            throws IOException, InterruptedException, SQLException {
        LocalDatabase database = start(Path.of("data", "database"));
        Runtime.getRuntime().addShutdownHook(new Thread(database::close));
        String setting = "carts.jdbc-url = \"" + database.jdbcUrl() + "\"\n";
        Files.writeString(Path.of("data", "database.conf"), setting);
        System.out.println("The database is ready. Ctrl-C stops it.");
        Thread.currentThread().join();
    }

    static LocalDatabase start(Path path) throws IOException, InterruptedException, SQLException {
        var directory = DataDirectory.open(path, "database", ReplicaId.of("database"));
        Config settings =
                ConfigFactory.parseString(
                                "ringfence.embedded-postgres.settings.max_connections = 60")
                        .withFallback(ConfigFactory.defaultReference());
        var database = new LocalDatabase(directory, EmbeddedPostgres.start(directory, settings));
        try (Connection sql = DriverManager.getConnection(database.jdbcUrl())) {
            for (String script : List.of("/old-service.sql", "/switch.sql")) {
                try (InputStream text = LocalDatabase.class.getResourceAsStream(script)) {
                    Sql.update(sql, new String(text.readAllBytes(), UTF_8));
                }
            }
        }
        return database;
    }

    String jdbcUrl() {
        Database login = server.database();
        return "%s?user=%s&password=%s".formatted(login.address(), login.user(), login.password());
    }

    @Override
    public void close() {
        server.stop();
        directory.close();
    }
}
