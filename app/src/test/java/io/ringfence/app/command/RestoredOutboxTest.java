package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.app.command.OwnMachineHttpTest.Notes;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** What an operator sees and does when a group with a read model is copied or recovered. */
@Tag("release")
class RestoredOutboxTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir private Path root;
    private final PGSimpleDataSource database = new PGSimpleDataSource();

    private final class Node implements AutoCloseable {
        private final Notes machine = new Notes();
        private final ReplicaHost<String, String> host;
        private final OperatorHttp http;

        Node(String directory) throws Exception {
            host =
                    TestHosts.alone(
                                    Group.of("notes", machine).withVoters("r1"),
                                    root.resolve(directory),
                                    ConfigFactory.parseString(
                                            "akka.cluster.gossip-interval = 100 ms,"
                                                    + " ringfence.inspector = on"))
                            .withoutShutdownHook()
                            .start();
            http = OperatorHttp.start(host, "127.0.0.1", 0);
        }

        Node delivering() {
            host.group()
                    .toCompletableFuture()
                    .join()
                    .deliver(machine, Outbox.jdbc("mails", database, RestoredOutboxTest::insert));
            return this;
        }

        void write(String note) {
            host.submit(note, TIMEOUT).toCompletableFuture().join().orElseThrow();
        }

        String run(String... words) {
            Stream<String> url =
                    Stream.of("--url", "http://127.0.0.1:" + http.port(), "--timeout", "30s");
            return command(Stream.concat(Stream.of(words), url).toArray(String[]::new));
        }

        String health() throws IOException {
            URI cluster = URI.create("http://127.0.0.1:" + http.port() + "/v1/cluster");
            return new ObjectMapper()
                    .readTree(cluster.toURL().openStream())
                    .at("/health/summary")
                    .asText();
        }

        void awaitListed(String pattern) {
            await(() -> assertThat(run("outbox", "list")).containsPattern(pattern));
        }

        void awaitDelivered() {
            awaitListed("mails +0 +0");
        }

        @Override
        public void close() {
            http.close();
            host.close();
        }
    }

    private static String command(String... words) {
        Terminal terminal = new Terminal();
        assertThat(terminal.run(Map.of(), words)).as(terminal.err()).isZero();
        return terminal.out();
    }

    private static void insert(Connection sql, Published<String> next) throws SQLException {
        try (PreparedStatement insert =
                sql.prepareStatement("INSERT INTO mails (mail) VALUES (?)")) {
            insert.setString(1, next.event());
            insert.executeUpdate();
        }
    }

    private List<String> rows() throws SQLException {
        try (Connection sql = database.getConnection();
                Statement statement = sql.createStatement();
                ResultSet rows = statement.executeQuery("SELECT mail FROM mails ORDER BY n")) {
            List<String> all = new ArrayList<>();
            while (rows.next()) all.add(rows.getString(1));
            return all;
        }
    }

    @Test
    void aCopyStopsAndARecoveredOrRestoredGroupContinuesOnceItsPositionIsAccepted()
            throws Exception {
        try (DataDirectory directory =
                DataDirectory.open(root.resolve("model"), "model", ReplicaId.of("model"))) {
            EmbeddedPostgres postgres = EmbeddedPostgres.start(directory);
            try {
                database.setUrl(postgres.database().jdbcUrl());
                database.setUser(postgres.database().user());
                database.setPassword(postgres.database().password());
                try (Connection sql = database.getConnection();
                        Statement statement = sql.createStatement()) {
                    statement.execute("CREATE TABLE mails (n BIGSERIAL, mail TEXT)");
                }
                aCopyStopsWhileTheLiveGroupContinues();
                aRecoveredGroupContinues();
                aRestoredGroupContinuesWithoutRepeatingAnEventOfItsBackup();
            } finally {
                postgres.stop();
            }
        }
    }

    private void aCopyStopsWhileTheLiveGroupContinues() throws Exception {
        String backup = root.resolve("backup").toString();
        try (Node live = new Node("live")) {
            live.write("mail in the backup");
            live.run("backup", backup);
            live.delivering().awaitDelivered();
            command(
                    "restore",
                    backup,
                    "--group",
                    "notes",
                    "--replica",
                    "r1",
                    "--data-dir",
                    root.resolve("copy").toString());
            try (Node copy = new Node("copy").delivering()) {
                copy.write("mail of the copy");

                copy.awaitListed(
                        "before this group was restored.*contains 1 of the waiting events");
                assertThat(copy.health()).contains("Degraded", "Outboxes are blocked: mails");
                live.write("mail after the backup");
                live.awaitDelivered();
            }
        }
        assertThat(rows()).containsExactly("mail in the backup", "mail after the backup");
    }

    private void aRecoveredGroupContinues() throws Exception {
        command(
                "recover-group",
                "--yes",
                "--group",
                "notes",
                "--replica",
                "r1",
                "--data-dir",
                root.resolve("live").toString());
        try (Node recovered = new Node("live").delivering()) {
            recovered.awaitListed("restored or recovered.*ringfence outbox accept mails");

            assertThat(recovered.run("outbox", "accept", "mails")).contains("delivery continues");

            recovered.write("mail after the recovery");
            recovered.awaitDelivered();
            assertThat(recovered.health()).contains("Healthy");
        }
    }

    private void aRestoredGroupContinuesWithoutRepeatingAnEventOfItsBackup() throws Exception {
        command(
                "restore",
                root.resolve("backup").toString(),
                "--group",
                "notes",
                "--replica",
                "r1",
                "--data-dir",
                root.resolve("restored").toString());
        try (Node restored = new Node("restored").delivering()) {
            restored.write("mail after the restore");
            restored.awaitListed("delivery has stopped");

            restored.run("outbox", "accept", "mails");

            restored.awaitDelivered();
        }
        assertThat(rows())
                .containsExactly(
                        "mail in the backup",
                        "mail after the backup",
                        "mail after the recovery",
                        "mail after the restore");
    }
}
