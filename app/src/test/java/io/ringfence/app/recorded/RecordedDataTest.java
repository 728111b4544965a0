package io.ringfence.app.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.ReplicaStatus;
import io.ringfence.app.command.Terminal;
import io.ringfence.protocol.internal.format.Feature;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * The data directories and backups of every released commit open, with the values that this commit
 * reported. {@link Recorder} wrote them. {@code -Drecording=REGEX} selects recordings by name.
 */
@Tag("ci")
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class RecordedDataTest {
    private static final Path RECORDINGS = Path.of("src/test/resources/recorded");

    @TempDir Path root;

    /** {@code restore} configures the logging, so no other thread may still be starting it. */
    @BeforeAll
    static void startLogging() {
        LoggerFactory.getILoggerFactory();
    }

    static List<String> recordings() throws IOException {
        try (Stream<Path> files = Files.list(RECORDINGS)) {
            return files.map(file -> file.getFileName().toString().replace(".zip", ""))
                    .filter(name -> name.matches(System.getProperty("recording", ".*")))
                    .sorted()
                    .toList();
        }
    }

    /** The first release has no backups. */
    static List<String> recordingsWithBackups() throws IOException {
        return recordings().stream().filter(name -> !name.equals("b71b9fc")).toList();
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void directoriesOpen(String recording) throws Exception {
        Path stored = unpack(recording);
        String group = samples(stored).get(0).group().name();
        for (String id : Nodes.IDS) {
            StoredDirectory.load(stored.resolve(id), group, root.resolve(id));
        }
        assertSameReport(stored);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("recordingsWithBackups")
    void backupsAreRestored(String recording) throws Exception {
        Path stored = unpack(recording);
        for (Sample sample : samples(stored)) {
            String group = sample.group().name();
            Path backup = stored.resolve("backups").resolve(group);
            if (Files.isDirectory(backup)) {
                for (String id : Nodes.IDS) restore(backup, id, "--voters=r1,r2,r3");
            } else {
                restore(backup, "r1", "--group=" + group);
            }
        }
        assertSameReport(stored);
    }

    private Path unpack(String recording) throws IOException {
        Path stored = root.resolve("stored");
        try (FileSystem zip = FileSystems.newFileSystem(RECORDINGS.resolve(recording + ".zip"))) {
            StoredDirectory.copy(zip.getPath("/"), stored, file -> true);
        }
        return stored;
    }

    private static List<Sample> samples(Path stored) throws IOException {
        return Visit.samples(Files.readAllLines(stored.resolve("groups.txt")));
    }

    private void restore(Path backup, String id, String option) {
        Terminal terminal = new Terminal();
        int exit =
                terminal.run(
                        Map.of(),
                        "restore",
                        backup.toString(),
                        "--replica=" + id,
                        "--data-dir=" + root.resolve(id),
                        option);
        assertThat(exit).as(terminal::err).isZero();
    }

    private void assertSameReport(Path stored) throws Exception {
        Visit visit =
                new Visit(root, Files.readAllLines(stored.resolve("groups.txt")), this::check);
        List<String> expected = Files.readAllLines(stored.resolve("report.txt"));
        assertThat(shortened(visit.run())).containsExactlyElementsOf(shortened(expected));
    }

    /**
     * A client gets at most 1,000 characters of a failure, where the first releases had no limit.
     */
    private static List<String> shortened(List<String> report) {
        return report.stream().map(line -> line.replaceFirst("(failed: .{900}).+", "$1")).toList();
    }

    private void check(Nodes nodes, List<Sample> samples) {
        for (Sample sample : samples) {
            Nodes.await(
                    "the newest data format",
                    () -> sample.replicas(nodes.host("r1")).stream().flatMap(List::stream).toList(),
                    all -> all.stream().allMatch(RecordedDataTest::hasNewestFormat));
        }
        for (String id : Nodes.IDS) {
            assertThat(quarantined(id)).as("quarantined replicas").isEmpty();
        }
    }

    private static boolean hasNewestFormat(ReplicaStatus status) {
        return status.versions()
                .filter(each -> each.format() == Feature.HIGHEST_FORMAT)
                .isPresent();
    }

    /** Reads the journal, because the status does not show a replica that is already rebuilt. */
    private List<String> quarantined(String id) {
        Path postgres = root.resolve(id).resolve("postgres");
        String query =
                "SELECT persistence_id || ' ' || encode(event_payload, 'escape') FROM event_journal"
                        + " WHERE event_ser_manifest LIKE '%Quarantined'";
        try {
            String port = Files.readAllLines(postgres.resolve("postmaster.pid")).get(3);
            String password = Files.readString(postgres.resolve("ringfence.password")).strip();
            String url = "jdbc:postgresql://127.0.0.1:" + port + "/ringfence";
            try (Connection connection = DriverManager.getConnection(url, "ringfence", password);
                    ResultSet rows = connection.createStatement().executeQuery(query)) {
                List<String> found = new ArrayList<>();
                while (rows.next()) found.add(rows.getString(1));
                return found;
            }
        } catch (IOException | SQLException e) {
            throw new AssertionError("the journal of " + id + " cannot be read", e);
        }
    }
}
