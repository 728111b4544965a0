package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.postgres.OsProcess;
import io.ringfence.persistence.internal.postgres.PostgresBinaries;
import io.ringfence.persistence.internal.postgres.PostgresDataDirectory;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One embedded server for all tests of a JVM, which gives each test an empty database. */
public final class SharedServer implements BeforeAllCallback, AfterEachCallback {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Without autovacuum, which would write while a test counts what is written. */
    private static final String SETTINGS = "ringfence.embedded-postgres.settings.autovacuum = off";

    private static final String EMPTY =
            """
            SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity
              WHERE datname = current_database() AND pid <> pg_backend_pid();
            DO $$ DECLARE name text; BEGIN
              FOR name IN SELECT nspname FROM pg_namespace
                WHERE nspname !~ '^(pg_|information_schema)'
              LOOP EXECUTE format('DROP SCHEMA %I CASCADE', name); END LOOP;
            END $$;
            CREATE SCHEMA public;
            GRANT USAGE ON SCHEMA public TO PUBLIC
            """;

    /** JUnit closes it after the last test. */
    private static final class Instance implements AutoCloseable {
        final DataDirectory directory = DataDirectory.open(temporary(), "g", ReplicaId.of("r1"));
        EmbeddedPostgres server;
        int databases;

        private static Path temporary() {
            try {
                return Files.createTempDirectory("ringfence");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            Path path = directory.path();
            directory.close();
            EmbeddedPostgres.stopLeftover(path);
            PostgresBinaries.delete(path);
        }
    }

    private String fsync = "off";
    private Instance instance;
    private int databasesInUse;

    /**
     * For tests of what checks {@code fsync}. No other test cuts the power, so none waits for it.
     */
    SharedServer durable() {
        fsync = "on";
        return this;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        instance =
                context.getRoot()
                        .getStore(ExtensionContext.Namespace.create(SharedServer.class))
                        .getOrComputeIfAbsent(SETTINGS, any -> new Instance(), Instance.class);
        ready();
        reload("fsync", fsync);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        ready();
    }

    private void ready() throws InterruptedException {
        databasesInUse = 0;
        if (instance.server == null || !instance.server.alive()) start();
    }

    void start() throws InterruptedException {
        Config config = ConfigFactory.parseString(SETTINGS).withFallback(ConfigFactory.load());
        instance.server = EmbeddedPostgres.start(instance.directory, config);
    }

    void stop() {
        instance.server.stop();
    }

    /**
     * Sends a signal to every server process, including those forked meanwhile, for example for a
     * new pool connection.
     */
    void signal(String signal) {
        for (int pass = 0; pass < 2; pass++) {
            OsProcess.signal(signal, new PostgresDataDirectory(files()).processes().all());
        }
    }

    /** Changes a setting of the running server, and returns when new sessions have it. */
    void reload(String name, String value) throws Exception {
        run(main(), "ALTER SYSTEM SET " + name + " = " + value, "SELECT pg_reload_conf()");
        String query = "SELECT reset_val FROM pg_settings WHERE name = '" + name + "'";
        Eventually.until(name + " is " + value, () -> rows(main(), query).contains(value));
    }

    /** The server's data directory. */
    public Path files() {
        return instance.directory.postgres();
    }

    /** The server's own database. */
    Database main() {
        return instance.server.database();
    }

    /** An empty database. A later test gets the same one: emptying is faster than creating. */
    public Database fresh() throws SQLException {
        String name = "test" + ++databasesInUse;
        Database database =
                new Database(
                        main().jdbcUrl().replaceFirst("/[^/]*$", "/" + name),
                        main().user(),
                        main().password());
        if (databasesInUse > instance.databases) {
            run(main(), "CREATE DATABASE " + name);
            instance.databases++;
        } else {
            run(database, "ALTER DATABASE " + name + " RESET ALL", EMPTY);
        }
        return database;
    }

    public static void run(Database database, String... commands) throws SQLException {
        try (Connection connection = database.connect(LIMIT);
                Statement statement = connection.createStatement()) {
            for (String command : commands) statement.execute(command);
        }
    }

    /** The rows of a query, as text. */
    public static List<String> rows(Database database, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = database.connect(LIMIT);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            int columns = row.getMetaData().getColumnCount();
            while (row.next()) {
                List<String> cells = new ArrayList<>();
                for (int i = 1; i <= columns; i++) cells.add(row.getString(i));
                rows.add(String.join(" ", cells));
            }
        }
        return rows;
    }
}
