package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.TestHosts;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterReply.Value;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.Schema;
import io.ringfence.persistence.internal.postgres.DatabaseReadiness;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host behind a real PgBouncer with the manual's settings. It and strace must be on the PATH. */
@Tag("release")
class PgBouncerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SETTINGS =
            """
            [databases]
            * = host=127.0.0.1 port=%d
            %s
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = scram-sha-256
            auth_file = users
            """;

    /** A row can only be written by a session that has the node's timeout. */
    private static final String ONLY_WITH_TIMEOUT =
            "ALTER TABLE %s ADD CHECK (current_setting('statement_timeout') = '3500ms')";

    @TempDir Path root;

    @Test
    void aHostWritesTakesSnapshotsAndRestarts() throws Exception {
        try (var directory = DataDirectory.open(root.resolve("db"), "any", ReplicaId.of("r1"))) {
            EmbeddedPostgres server = EmbeddedPostgres.start(directory);
            int port = TestPorts.free();
            Process pooler = pooler(server.database(), port);
            try {
                Database direct = server.database();
                String url = direct.jdbcUrl().replaceFirst(":\\d+/", ":" + port + "/");
                Database pooled = new Database(url, direct.user(), direct.password());
                prepare(pooled);
                add(pooled, 1);
                add(pooled, 2);
                assertThatClientsAreGivenUp(port);
            } finally {
                pooler.destroyForcibly().waitFor();
                server.stop();
            }
        }
    }

    /**
     * A dead machine keeps its lock until PgBouncer closes its connection. These are the options
     * that the node sets at a server to which it connects directly.
     */
    private void assertThatClientsAreGivenUp(int port) throws Exception {
        String client = "<TCP:[127.0.0.1:" + port + "->";
        List<String> calls =
                Files.readAllLines(root.resolve("calls")).stream()
                        .filter(call -> call.contains(client))
                        .toList();
        assertThat(calls).isNotEmpty();
        for (String call : calls) {
            String socket = call.substring(0, call.indexOf(','));
            assertThat(calls)
                    .contains(
                            socket + ", SOL_SOCKET, SO_KEEPALIVE, [1], 4) = 0",
                            socket + ", SOL_TCP, TCP_KEEPIDLE, [5], 4) = 0",
                            socket + ", SOL_TCP, TCP_KEEPINTVL, [2], 4) = 0",
                            socket + ", SOL_TCP, TCP_KEEPCNT, [3], 4) = 0",
                            socket + ", SOL_TCP, TCP_USER_TIMEOUT, [10000], 4) = 0");
        }
    }

    private static void prepare(Database database) throws Exception {
        DatabaseReadiness.await(database, LIMIT);
        Schema.prepare(database);
        try (Connection connection = database.connect(LIMIT);
                Statement statement = connection.createStatement()) {
            for (String table : List.of("event_journal", "ringfence_chunk")) {
                statement.execute(ONLY_WITH_TIMEOUT.formatted(table));
            }
        }
    }

    private void add(Database database, long expected) throws Exception {
        var group = Group.of("counter", AtomicCounter.machine()).withVoters("r1");
        try (var host =
                TestHosts.alone(group, root.resolve("r1"), TestSettings.QUICK_CLUSTER)
                        .withDatabase(database)
                        .start()) {
            assertThat(host.submit(new Add(1), LIMIT).toCompletableFuture().join().orElseThrow())
                    .isEqualTo(new Value(expected));
            var backup = host.group().thenCompose(handle -> handle.backup(LIMIT));
            assertThat(backup.toCompletableFuture().join().orElseThrow().bytes()).isPositive();
        }
    }

    /** PgBouncer does not run as root. */
    private Process pooler(Database server, int port) throws IOException {
        int serverPort = URI.create(server.jdbcUrl().substring("jdbc:".length())).getPort();
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        String page = Files.readString(Path.of("../docs/operate/backup-and-recovery.md"));
        String shown = page.split("```ini\n", 2)[1].split("```", 2)[0];
        Files.writeString(root.resolve("ini"), SETTINGS.formatted(serverPort, shown, port));
        Files.writeString(
                root.resolve("users"),
                "\"%s\" \"%s\"\n".formatted(server.user(), server.password()));
        List<String> line = new ArrayList<>(List.of("pgbouncer", "ini"));
        if (System.getProperty("user.name").equals("root")) line.addAll(1, List.of("-u", "nobody"));
        // With -D, the process that is started becomes PgBouncer, and strace exits with it.
        line.addAll(0, List.of("strace", "-D", "-yy", "-e", "trace=setsockopt", "-o", "calls"));
        return new ProcessBuilder(line)
                .directory(root.toFile())
                .redirectError(root.resolve("log").toFile())
                .start();
    }
}
