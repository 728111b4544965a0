package io.ringfence.app.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupBackup;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.app.command.CommandProcess;
import io.ringfence.app.command.Terminal;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.internal.replica.core.StoredState;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterReply;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for a stopped node, on the data of a user's own application. */
class StoppedNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int SERVICE = 4711;

    /** The data of a replica that counted to 3 and stopped, and a backup of its group. */
    @TempDir static Path made;

    @TempDir Path temporary;

    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void countTo3() throws Exception {
        try (var counter = start(made.resolve("r1"));
                OutputStream file = Files.newOutputStream(made.resolve("saved"))) {
            assertThat(count(counter, 3)).isEqualTo(3);
            GroupBackup backup = done(counter.group().thenCompose(g -> g.backup(TIMEOUT)));
            Optional<Payload> part = backup.next().toCompletableFuture().join();
            while (part.isPresent()) {
                file.write(part.get().toByteArray());
                part = backup.next().toCompletableFuture().join();
            }
        }
    }

    private static ReplicaHost<CounterCommand, CounterReply> start(Path directory)
            throws Exception {
        var group = Group.of("counter", AtomicCounter.machine()).withVoters("r1");
        return TestHosts.alone(group, directory, TestSettings.QUICK_CLUSTER).start();
    }

    private static <T> T done(CompletionStage<Outcome<T>> asked) {
        Outcome<T> outcome = asked.toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).result();
    }

    private static long count(ReplicaHost<CounterCommand, CounterReply> counter, long more) {
        return ((CounterReply.Value) done(counter.submit(new Add(more), TIMEOUT))).value();
    }

    private Path copy() throws Exception {
        Path copy = temporary.resolve("r1");
        String[] words = {"cp", "-a", made.resolve("r1").toString(), copy.toString()};
        assertThat(new ProcessBuilder(words).start().waitFor()).isZero();
        return copy;
    }

    /** The owner and the permissions of each file. */
    private static Map<String, String> owners(Path directory) throws IOException {
        Map<String, String> owners = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Map<String, Object> has = Files.readAttributes(file, "unix:uid,gid,permissions");
                owners.put(directory.relativize(file).toString(), new TreeMap<>(has).toString());
            }
        }
        return owners;
    }

    /** The data directory of a service that runs as its own user. */
    private Path ofAService() throws Exception {
        assumeTrue(Files.getAttribute(made, "unix:uid").equals(0), "only root can do that");
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path directory = copy();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.setAttribute(file, "unix:uid", SERVICE);
                Files.setAttribute(file, "unix:gid", SERVICE);
            }
        }
        return directory;
    }

    private void assertOwnersStay(Path directory, int exit, String... words) throws IOException {
        Map<String, String> before = owners(directory);
        List<String> line =
                Stream.concat(Stream.of(words), Stream.of("--data-dir", directory.toString()))
                        .toList();
        assertThat(terminal.run(Map.of(), line.toArray(String[]::new)))
                .as(terminal.err())
                .isEqualTo(exit);
        Map<String, String> after = owners(directory);
        // PostgreSQL removes files of its own, and makes others.
        assertThat(after.values()).allMatch(has -> has.contains("uid=" + SERVICE));
        before.keySet().retainAll(after.keySet());
        after.keySet().retainAll(before.keySet());
        assertThat(after).isEqualTo(before);
    }

    @Test
    @Tag("ci")
    void aServiceRestartsAfterRootInspectedItsJournal() throws Exception {
        Path directory = ofAService();
        assertOwnersStay(directory, Exit.OK, "journal", "inspect", "--group", "counter");
        assertThat(terminal.out()).contains("counter|r1");
        assertOwnersStay(directory, Exit.REJECTED, "journal", "inspect", "--group", "other");
        assertThat(terminal.err()).contains("no group other; it has counter");
        String[] recover = {"recover-group", "--group", "counter", "--replica", "r1"};
        assertOwnersStay(directory, Exit.REJECTED, recover);
        assertThat(terminal.out()).contains("Nothing is changed yet");
    }

    /** In a container, root has no user namespaces, and the server runs as the user nobody. */
    @Test
    @Tag("ci")
    void rootCanInspectItsOwnJournalInAContainer() throws Exception {
        assumeTrue(Files.getAttribute(made, "unix:uid").equals(0), "only root can do that");
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path directory = copy();
        Path programs = Files.createDirectory(temporary.resolve("programs"));
        for (String name : List.of("id", "setpriv")) {
            Files.copy(
                    Path.of("/usr/bin", name),
                    programs.resolve(name),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        String[] line = {"journal", "inspect", "--data-dir", directory.toString()};
        ProcessBuilder command = CommandProcess.java(List.of(), line);
        command.environment().put("PATH", programs.toString());
        Path said = temporary.resolve("said");
        Process process = command.redirectOutput(said.toFile()).start();
        assertThat(process.waitFor()).as(Files.readString(said)).isZero();
        assertThat(owners(directory).values()).allMatch(has -> has.contains("uid=0"));
    }

    private String[] restore(String group, Path directory) {
        String file = made.resolve("saved").toString();
        return new String[] {
            "restore", file, "--group", group, "--replica", "r1", "--data-dir", directory.toString()
        };
    }

    @Test
    @Tag("ci")
    void rootRestoresABackupForTheDirectorysOwner() throws Exception {
        Path directory = ofAService();
        Files.move(directory, temporary.resolve("old"));
        Files.setAttribute(temporary, "unix:uid", SERVICE);
        assertThat(terminal.run(Map.of(), restore("counter", directory)))
                .as(terminal.err())
                .isZero();
        assertThat(owners(directory).values()).allMatch(has -> has.contains("uid=" + SERVICE));
    }

    /** A node would try again after a second without a connection. */
    @Test
    void aCommandWaitsForASlowConnection() throws Exception {
        Path directory = copy();
        Files.writeString(
                directory.resolve("postgres/postgresql.auto.conf"), "post_auth_delay = 1\n");
        String[] recover = {
            "recover-group", "--group=counter", "--replica=r1", "--data-dir=" + directory
        };
        terminal.run(Map.of(), recover);
        assertThat(terminal.out()).as(terminal.err()).contains("Nothing is changed yet");
    }

    @Test
    void anApplicationsGroupIsRestored() throws Exception {
        Path directory = temporary.resolve("new");
        assertThat(terminal.run(Map.of(), restore("registry", directory))).isEqualTo(1);
        assertThat(terminal.err()).contains("it is a backup of the group counter");
        assertThat(terminal.run(Map.of(), restore("counter", directory)))
                .as(terminal.err())
                .isZero();
        try (var counter = start(directory)) {
            assertThat(count(counter, 1)).isEqualTo(4);
        }
    }

    @Test
    void anApplicationsGroupIsRecovered() throws Exception {
        Path directory = copy();
        String[] recover = {
            "recover-group", "--replica", "r1", "--data-dir", directory.toString(), "--yes"
        };
        assertThat(terminal.run(Map.of(), recover)).isEqualTo(1);
        assertThat(terminal.err()).contains("'r1' of group 'counter'", "--group");
        Map<String, String> named = Map.of("RINGFENCE_GROUP", "counter");
        assertThat(terminal.run(named, recover)).as(terminal.err()).isZero();
        try (var counter = start(directory)) {
            assertThat(count(counter, 1)).isEqualTo(4);
        }
    }

    /** No machine meets these timeouts, as a starved one does not meet the defaults. */
    @Test
    @Tag("release")
    void theTimeoutsOfARunningReplicaDoNotFailAReadOfItsJournal() throws Exception {
        Config hasty =
                ConfigFactory.parseString(
                        """
                        ringfence.journal { circuit-breaker.call-timeout = 1 ms }
                        ringfence.journal { recovery-event-timeout = 1 ms }
                        ringfence.snapshot-store.circuit-breaker.call-timeout = 1 ms
                        """);
        ReplicaId r1 = ReplicaId.of("r1");
        try (var opened = DataDirectory.open(copy(), "counter", r1)) {
            EmbeddedPostgres server = EmbeddedPostgres.start(opened);
            try {
                Config settings = ConfigFactory.load(hasty);
                assertThat(StoredState.read("counter", r1, settings, server.database()).founding())
                        .isPresent();
            } finally {
                server.stop();
            }
        }
    }

    /** In a recovery, the replica that cannot be read may be the last one. */
    @Test
    @Tag("release")
    void anUnreadableJournalIsToBeEmptiedOnlyIfItsDataIsElsewhere() throws Exception {
        Path directory = copy();
        try (var opened = DataDirectory.open(directory, "counter", ReplicaId.of("r1"))) {
            EmbeddedPostgres server = EmbeddedPostgres.start(opened);
            try (var connection = server.database().connect(TIMEOUT);
                    var sql = connection.createStatement()) {
                sql.execute("UPDATE event_journal SET event_payload = 'x'");
                sql.execute("UPDATE snapshot SET snapshot_payload = 'x'");
            } finally {
                server.stop();
            }
        }

        String[] recover = {
            "recover-group", "--group=counter", "--replica=r1", "--data-dir=" + directory
        };
        assertThat(terminal.run(Map.of(), recover)).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err())
                .contains("After a timeout, repeat the command")
                .contains("another replica or a backup has the data: ringfence empty-replica");
    }

    @Test
    void aReplicaIsEmptiedOnlyWithAConfirmationAndCanThenBeRestored() throws Exception {
        Path directory = copy();
        Map<String, String> place =
                Map.of(
                        "RINGFENCE_GROUP",
                        "counter",
                        "RINGFENCE_REPLICA",
                        "r1",
                        "RINGFENCE_DATA_DIR",
                        directory.toString());
        assertThat(terminal.run(place, "empty-replica")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.out()).contains("its log ends with entry", "--yes");
        assertThat(terminal.run(Map.of(), restore("counter", directory))).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("ringfence empty-replica --group counter --replica r1");

        assertThat(terminal.run(place, "empty-replica", "--yes")).as(terminal.err()).isZero();

        assertThat(terminal.run(Map.of(), restore("counter", directory)))
                .as(terminal.err())
                .isZero();
    }
}
