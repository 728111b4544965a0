package io.ringfence.app.command.mistakes;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.stream.Stream;

/** A PostgreSQL server with a streaming standby, which is synchronous until it is made to lag. */
final class ReplicatedServer implements AutoCloseable {
    private static final String SETTINGS = "ringfence.embedded-postgres.settings";
    private static final Config REPLICATION =
            ConfigFactory.parseString(
                            "wal_level = replica, max_wal_senders = 2, max_connections = 100")
                    .atPath(SETTINGS)
                    .withFallback(ConfigFactory.load());

    private final DataDirectory primaryFiles;
    private final DataDirectory standbyFiles;
    private final Config following;
    private final EmbeddedPostgres primary;
    private EmbeddedPostgres standby;

    ReplicatedServer(Path root) throws IOException, InterruptedException {
        primaryFiles = DataDirectory.open(root.resolve("primary"), "server", ReplicaId.of("s"));
        standbyFiles = DataDirectory.open(root.resolve("standby"), "server", ReplicaId.of("s"));
        EmbeddedPostgres.start(primaryFiles, REPLICATION).stop();
        copy(primaryFiles.postgres(), standbyFiles.postgres());
        Files.createFile(standbyFiles.postgres().resolve("standby.signal"));
        primary = EmbeddedPostgres.start(primaryFiles, REPLICATION);
        Database admin = primary.database();
        String source =
                "postgresql://%s:%s@%s".formatted(admin.user(), admin.password(), address(primary));
        following =
                REPLICATION.withValue(
                        SETTINGS + ".primary_conninfo", ConfigValueFactory.fromAnyRef(source));
        standby = EmbeddedPostgres.start(standbyFiles, following);
        run(primary, "CREATE ROLE node LOGIN PASSWORD 'secret'");
        waitForStandbys("*");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file));
                Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static String address(EmbeddedPostgres server) {
        return server.database().address().split("/", -1)[2];
    }

    private void waitForStandbys(String names) {
        run(primary, "ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
        run(primary, "SELECT pg_reload_conf()");
    }

    /** A new schema on whichever server is the primary, for a user without further rights. */
    Database newSchema(String name) {
        run(primary, "CREATE SCHEMA " + name + " AUTHORIZATION node");
        String url = "jdbc:postgresql://%s,%s/ringfence?targetServerType=primary&currentSchema=%s";
        return new Database(
                url.formatted(address(primary), address(standby), name), "node", "secret");
    }

    /** The standby has all commits so far, and gets no further ones. */
    void lag() {
        standby.stop();
        waitForStandbys("");
    }

    void failOver() throws InterruptedException {
        primary.stop();
        if (!standby.alive()) standby = EmbeddedPostgres.start(standbyFiles, following);
        run(standby, "SELECT pg_promote()");
    }

    private static void run(EmbeddedPostgres server, String command) {
        try (Connection connection = server.database().connect(Duration.ofMinutes(1));
                Statement statement = connection.createStatement()) {
            statement.execute(command);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        primary.stop();
        standby.stop();
        primaryFiles.close();
        standbyFiles.close();
    }
}
