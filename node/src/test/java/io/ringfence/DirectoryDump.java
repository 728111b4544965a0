package io.ringfence;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * A replica's data directory as text: Ringfence's files, and the database as SQL statements, one
 * per line.
 */
final class DirectoryDump {
    private static final String FILE = "-- file ";
    private static final String SCHEMAS = "/io/ringfence/persistence/schema-%d.sql";

    private static final List<String> TABLES =
            List.of("event_journal", "snapshot", "ringfence_chunk", "ringfence_chunk_claim");

    private static final List<String> FILES =
            List.of("replica.properties", "postgres/ringfence_chunks");

    private final Path directory;
    private final String group;
    private final ReplicaId replica;
    private final Config config;

    DirectoryDump(Path directory, String group, ReplicaId replica, Config config) {
        this.directory = directory;
        this.group = group;
        this.replica = replica;
        this.config = config;
    }

    private interface Work {
        void on(Connection connection) throws SQLException, IOException;
    }

    /** Dumps a directory that no node is using. */
    List<String> write() throws Exception {
        List<String> lines = new ArrayList<>();
        for (String name : FILES) {
            try (Stream<Path> files = Files.walk(directory.resolve(name))) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    String hex = HexFormat.of().formatHex(Files.readAllBytes(file));
                    lines.add(FILE + directory.relativize(file) + " " + hex);
                }
            }
        }
        for (int version = 1; schema(version) != null; version++) {
            lines.addAll(statements(schema(version)));
        }
        withDatabase(
                connection -> {
                    for (String table : TABLES) lines.addAll(rows(connection, table));
                });
        lines.add("SELECT setval('event_journal_ordering_seq', max(ordering)) FROM event_journal");
        return lines;
    }

    /** Restores a dump into a directory that does not exist yet. */
    void read(List<String> lines) throws Exception {
        // The file that names the directory's replica has to exist first.
        Files.createDirectories(directory);
        readFile(lines.get(0));
        withDatabase(
                connection -> {
                    try (Statement statement = connection.createStatement()) {
                        for (String line : lines) {
                            if (line.startsWith(FILE)) readFile(line);
                            else statement.execute(line);
                        }
                    }
                });
    }

    private void readFile(String line) throws IOException {
        String[] words = line.substring(FILE.length()).split(" ");
        Path file = directory.resolve(words[0]);
        Path folder = file.getParent();
        if (!Files.exists(folder)) {
            Files.createDirectory(folder);
            Files.setOwner(folder, Files.getOwner(folder.getParent()));
        }
        Files.write(file, HexFormat.of().parseHex(words[1]));
        // The server, which reads chunks, may run as another user.
        Files.setOwner(file, Files.getOwner(folder));
    }

    private void withDatabase(Work work) throws Exception {
        try (DataDirectory opened = DataDirectory.open(directory, group, replica)) {
            EmbeddedPostgres server = EmbeddedPostgres.start(opened, config);
            Database database = server.database();
            try (Connection connection =
                    DriverManager.getConnection(
                            database.jdbcUrl(), database.user(), database.password())) {
                work.on(connection);
            } finally {
                server.stop();
            }
        }
    }

    private static String schema(int version) throws IOException {
        try (var script = DirectoryDump.class.getResourceAsStream(SCHEMAS.formatted(version))) {
            return script == null ? null : new String(script.readAllBytes(), UTF_8);
        }
    }

    private static List<String> statements(String script) {
        String code = script.replaceAll("(?m)^--.*$", "").replaceAll("\\s+", " ");
        return Stream.of(code.split(";")).map(String::strip).filter(s -> !s.isEmpty()).toList();
    }

    /** PostgreSQL quotes the values itself. */
    private static List<String> rows(Connection connection, String table) throws SQLException {
        List<String> columns = new ArrayList<>();
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            ResultSet row = statement.executeQuery("SELECT * FROM " + table + " LIMIT 0");
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                columns.add(row.getMetaData().getColumnName(i));
            }
            String values = "quote_nullable(" + String.join("), quote_nullable(", columns) + ")";
            row = statement.executeQuery("SELECT " + values + " FROM " + table + " ORDER BY 1");
            while (row.next()) {
                List<String> cells = new ArrayList<>();
                for (int i = 1; i <= columns.size(); i++) cells.add(row.getString(i));
                rows.add("INSERT INTO %s VALUES (%s)".formatted(table, String.join(", ", cells)));
            }
        }
        return rows;
    }
}
