package io.ringfence.app.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.Schema;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Converts between a data directory and its stored form, in which a dump replaces the database. */
final class StoredDirectory {
    private static final String SCHEMAS = "/io/ringfence/persistence/schema-%d.sql";
    private static final String CHUNKS = "postgres/ringfence_chunks";

    private static final String TABLES =
            "SELECT tablename FROM pg_tables WHERE schemaname = current_schema() AND tablename <>"
                    + " 'ringfence_schema'";

    private StoredDirectory() {}

    private interface Work {
        void on(Statement sql, CopyManager rows) throws SQLException, IOException;
    }

    /** Stores the directory of a stopped node. */
    static void store(Path directory, String group, Path stored) throws Exception {
        Path postgres = directory.resolve("postgres");
        copy(
                directory,
                stored.resolve("files"),
                file -> !file.startsWith(postgres) && !file.endsWith("lock"));
        if (Files.exists(directory.resolve(CHUNKS))) {
            copy(directory.resolve(CHUNKS), stored.resolve("chunks"), file -> true);
        }
        Files.writeString(stored.resolve("schema.sql"), schema());
        Path tables = Files.createDirectory(stored.resolve("tables"));
        withDatabase(
                directory,
                group,
                (sql, rows) -> {
                    ResultSet table = sql.executeQuery(TABLES);
                    while (table.next()) {
                        String name = table.getString(1);
                        try (OutputStream out = Files.newOutputStream(tables.resolve(name))) {
                            rows.copyOut("COPY " + name + " TO STDOUT", out);
                        }
                    }
                });
    }

    /** Creates the directory. */
    static void load(Path stored, String group, Path directory) throws Exception {
        copy(stored.resolve("files"), directory, file -> true);
        withDatabase(
                directory,
                group,
                (sql, rows) -> {
                    sql.execute(Files.readString(stored.resolve("schema.sql")));
                    try (DirectoryStream<Path> tables =
                            Files.newDirectoryStream(stored.resolve("tables"))) {
                        for (Path table : tables) {
                            try (InputStream in = Files.newInputStream(table)) {
                                rows.copyIn("COPY " + table.getFileName() + " FROM STDIN", in);
                            }
                        }
                    }
                    sql.execute(
                            "SELECT setval('event_journal_ordering_seq', max(ordering)) FROM"
                                    + " event_journal");
                });
        if (!Files.exists(stored.resolve("chunks"))) return;
        // The server, which reads chunks, may run as another user.
        var owner = Files.getOwner(directory.resolve("postgres"));
        for (Path file : copy(stored.resolve("chunks"), directory.resolve(CHUNKS), file -> true)) {
            Files.setOwner(file, owner);
        }
    }

    /** Copies a tree, also between file systems, and returns the copies. */
    static List<Path> copy(Path from, Path to, Predicate<Path> wanted) throws IOException {
        List<Path> copies = new ArrayList<>();
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(wanted).toList()) {
                Path copy = to.resolve(from.relativize(file).toString());
                copies.add(
                        Files.isDirectory(file)
                                ? Files.createDirectories(copy)
                                : Files.write(copy, Files.readAllBytes(file)));
            }
        }
        return copies;
    }

    private static String schema() throws IOException {
        StringBuilder all = new StringBuilder();
        for (int version = 1; ; version++) {
            try (InputStream in = Schema.class.getResourceAsStream(SCHEMAS.formatted(version))) {
                if (in == null) return all.toString();
                all.append(new String(in.readAllBytes(), UTF_8).replaceAll("(?m)^--.*\n", ""));
            }
        }
    }

    private static void withDatabase(Path directory, String group, Work work) throws Exception {
        ReplicaId replica = ReplicaId.of(directory.getFileName().toString());
        try (DataDirectory opened = DataDirectory.open(directory, group, replica)) {
            EmbeddedPostgres server = EmbeddedPostgres.start(opened, ConfigFactory.load());
            Database database = server.database();
            try (Connection connection =
                            DriverManager.getConnection(
                                    database.jdbcUrl(), database.user(), database.password());
                    Statement sql = connection.createStatement()) {
                work.on(sql, connection.unwrap(PGConnection.class).getCopyAPI());
            } finally {
                server.stop();
            }
        }
    }
}
