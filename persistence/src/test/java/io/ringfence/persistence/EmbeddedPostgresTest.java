package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.postgres.Command;
import io.ringfence.persistence.internal.postgres.OsProcess;
import io.ringfence.persistence.internal.postgres.PostgresDataDirectory;
import io.ringfence.protocol.ReplicaId;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedPostgresTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TABLE = "CREATE TABLE IF NOT EXISTS kept (value int)";
    private static final Config WITHOUT_TEMPLATE =
            ConfigFactory.parseString("ringfence.embedded-postgres.template-directory = \"\"")
                    .withFallback(all());

    @TempDir Path temporary;

    private DataDirectory directory;

    @BeforeEach
    void openTheDirectory() {
        directory = DataDirectory.open(temporary, "g", R1);
    }

    @AfterEach
    void leaveNoServer() {
        directory.close();
        EmbeddedPostgres.stopLeftover(temporary);
    }

    @Test
    void dataSurvivesARestartWithTheModesThatKubernetesSets() throws Exception {
        EmbeddedPostgres first = EmbeddedPostgres.start(directory);
        write(first.database(), 7);
        assertThat(first.alive()).isTrue();
        Thread.currentThread().interrupt();
        first.stop();
        assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
        assertThat(temporary.resolve("postgres/postgres.log"))
                .content()
                .as("an interrupted thread stops the server cleanly")
                .contains("received fast shutdown request")
                .doesNotContain("immediate shutdown");
        assertThat(first.alive()).isFalse();
        assertThat(first.stop()).isZero();
        String fsGroup = "chmod -R g+rwX . && find . -type d -exec chmod g+s {} +";
        assertThat(Command.run(List.of("sh", "-c", fsGroup), temporary, LIMIT).exitCode()).isZero();

        EmbeddedPostgres second = EmbeddedPostgres.start(directory);
        List<String> find = List.of("find", "postgres", "-perm", "-g+w");
        assertThat(Command.run(find, temporary, LIMIT)).isEqualTo(new Command(0, ""));
        assertThat(port(second)).isEqualTo(port(first));
        assertThat(written(second.database())).containsExactly(7);
    }

    /** {@code initdb} and {@code pg_ctl} start the server through a shell. */
    @Test
    void theDirectoryMayHaveAnyName() throws Exception {
        Charset paths = Charset.forName(System.getProperty("sun.jnu.encoding"));
        String umlauts = paths.newEncoder().canEncode('ü') ? "ü" : "";
        Path path = temporary.resolve("price$HOME `id` \"of\" 'a' 100%p \\x" + umlauts);
        try (DataDirectory odd = DataDirectory.open(path, "g", R1)) {
            EmbeddedPostgres first = EmbeddedPostgres.start(odd, WITHOUT_TEMPLATE);
            write(first.database(), 7);
            assertThat(first.alive()).isTrue();
            EmbeddedPostgres second = EmbeddedPostgres.start(odd);
            assertThat(written(second.database())).containsExactly(7);
            second.stop();
            assertThat(first.alive()).isFalse();
            assertThat(path.resolve("postgres/postgres.log")).isNotEmptyFile();
        } finally {
            EmbeddedPostgres.stopLeftover(path);
        }
    }

    @Test
    void copiesOfATemplateShareNeitherDataNorPassword() throws Exception {
        Files.createDirectories(temporary.resolve("postgres.unfinished/base"));
        Files.writeString(temporary.resolve("postgres.secret"), "old");
        Database first = EmbeddedPostgres.start(directory).database();
        assertThat(written(first)).isEmpty();
        assertThat(temporary)
                .as("a half-created database is replaced")
                .isDirectoryNotContaining("glob:**/postgres.*");
        write(first, 7);
        Path path = temporary.resolve("second");
        try (DataDirectory other = DataDirectory.open(path, "g", R1)) {
            Database second = EmbeddedPostgres.start(other).database();
            assertThat(
                            SharedServer.rows(
                                    second, "SELECT system_identifier FROM pg_control_system()"))
                    .as("the identifier that initdb gave to the template")
                    .isEqualTo(
                            SharedServer.rows(
                                    first, "SELECT system_identifier FROM pg_control_system()"));
            assertThat(written(second)).isEmpty();
            Database stranger = new Database(second.jdbcUrl(), first.user(), first.password());
            assertThatThrownBy(() -> stranger.connect(LIMIT).close())
                    .hasMessageContaining("password");
        } finally {
            EmbeddedPostgres.stopLeftover(path);
        }
    }

    @Test
    void theServerIsDurableLocalOnlyAndDetachedWhateverTheSettings() throws Exception {
        Database database = EmbeddedPostgres.start(directory, settings("fsync", "off")).database();
        assertThat(List.of("fsync", "synchronous_commit", "full_page_writes", "data_checksums"))
                .allSatisfy(setting -> assertThat(setting(database, setting)).isEqualTo("on"));
        assertThat(setting(database, "listen_addresses")).isEqualTo("127.0.0.1");
        assertThat(setting(database, "unix_socket_directories")).isEmpty();

        Database stranger = new Database(database.jdbcUrl(), database.user(), "guess");
        assertThatThrownBy(() -> stranger.connect(LIMIT).close()).hasMessageContaining("password");

        long postmaster = cluster().processes().postmaster().getAsLong();
        assertThat(Files.readString(Path.of("/proc/" + postmaster + "/stat")).split(" ")[4])
                .as("its own process group, which a terminal's Ctrl-C does not reach")
                .isEqualTo(Long.toString(postmaster));
    }

    @Test
    void theServerAvoidsThePortsOfNodes() throws Exception {
        EmbeddedPostgres first = EmbeddedPostgres.start(directory);
        int port = port(first);
        first.stop();

        Config own = ConfigFactory.parseString("akka.remote.artery.canonical.port = " + port);
        EmbeddedPostgres second = EmbeddedPostgres.start(directory, own.withFallback(all()));
        assertThat(port(second)).isNotEqualTo(port);
        int next = port(second);
        second.stop();

        String seed = "akka.cluster.seed-nodes = [\"akka://x@127.0.0.1:%d\"]".formatted(next);
        Config seeds = ConfigFactory.parseString(seed);
        EmbeddedPostgres third = EmbeddedPostgres.start(directory, seeds.withFallback(all()));
        assertThat(port(third)).isNotEqualTo(next);
    }

    private static Config all() {
        return ConfigFactory.load();
    }

    private static int port(EmbeddedPostgres server) {
        return port(server.database().jdbcUrl());
    }

    @Test
    void aKilledJvmLeavesItsPostgresAndTheNextStartRestartsIt() throws Exception {
        directory.close();
        String url;
        try (ChildJvm child = ChildJvm.start(temporary, "r1", "postgres")) {
            url = child.reached();
            Database database =
                    new PostgresDataDirectory(directory.postgres())
                            .database(port(url), "ringfence");
            write(database, 7);
            try (Connection left = database.connect(LIMIT)) {
                child.kill();
                directory = DataDirectory.open(temporary, "g", R1);
                EmbeddedPostgres restarted = EmbeddedPostgres.start(directory);
                assertThat(restarted.database().jdbcUrl()).isEqualTo(url);
                assertThat(written(restarted.database())).containsExactly(7);
                assertThat(left.isValid(1)).as("a session of the killed process").isFalse();
            }
        }
    }

    @Test
    void aLeftoverIsRestartedForOtherSettingsAndCanBeStoppedByItsDirectory() throws Exception {
        write(EmbeddedPostgres.start(directory).database(), 7);
        EmbeddedPostgres second =
                EmbeddedPostgres.start(directory, settings("max_connections", "12"));
        assertThat(setting(second.database(), "max_connections")).isEqualTo("12");
        assertThat(written(second.database())).containsExactly(7);

        assertThatThrownBy(() -> EmbeddedPostgres.stopLeftover(temporary))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("in use");
        directory.close();
        assertThat(EmbeddedPostgres.stopLeftover(temporary)).isPresent();
        assertThat(second.alive()).isFalse();
        assertThat(EmbeddedPostgres.stopLeftover(temporary)).isEmpty();
    }

    @Test
    @Tag("ci")
    void aLeftoverThatHangsIsReplaced() throws Exception {
        EmbeddedPostgres first = EmbeddedPostgres.start(directory);
        write(first.database(), 7);
        signal("STOP");

        Config impatient =
                ConfigFactory.parseString("ringfence.embedded-postgres.stop-timeout = 500ms")
                        .withFallback(ConfigFactory.load());
        EmbeddedPostgres second = EmbeddedPostgres.start(directory, impatient);
        assertThat(written(second.database())).containsExactly(7);
    }

    @Test
    @Tag("ci")
    void aJvmKilledWhileItsServerStartsLeavesOneServerAtMost() throws Exception {
        directory.close();
        // This may include a process that pg_ctl has just forked, and that is about to exec.
        List<Long> stopped;
        try (ChildJvm child = ChildJvm.start(temporary, "r1", "postgres")) {
            Eventually.until("a server has begun to start", () -> !cluster().processes().none());
            stopped = cluster().processes().all();
            OsProcess.signal("STOP", stopped);
            child.kill();
        }
        directory = DataDirectory.open(temporary, "g", R1);
        CompletableFuture<EmbeddedPostgres> next = starting();
        OsProcess.signal("CONT", stopped);
        assertThat(written(next.get().database())).isEmpty();
    }

    @Test
    @Tag("ci")
    void aLeftoverWithoutAPidFileIsWaitedForWhileItsStarterRuns() throws Exception {
        EmbeddedPostgres.start(directory);
        Path pidFile = cluster().directory().resolve("postmaster.pid");
        Path aside = Files.move(pidFile, temporary.resolve("aside"));
        // This shell has the command line of a pg_ctl, and runs until its input is closed.
        String data = cluster().directory().toString();
        Process starter =
                new ProcessBuilder("sh", "-c", "read line", "/pg_ctl", "start", "-e", data).start();
        FutureTask<EmbeddedPostgres> next =
                new FutureTask<>(() -> EmbeddedPostgres.start(directory));
        Thread launching = new Thread(next);
        try {
            Eventually.until("it runs", () -> !cluster().processes().starters().isEmpty());
            launching.start();
            Eventually.until("the next start waits", () -> next.isDone() || waits(launching));
            assertThat(next).isNotDone();
            Files.move(aside, pidFile, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            starter.getOutputStream().close();
        }
        assertThat(written(next.get().database())).isEmpty();
    }

    /** Whether the thread has examined the leftover, and pauses. */
    private static boolean waits(Thread thread) {
        List<String> methods =
                Stream.of(thread.getStackTrace()).map(StackTraceElement::getMethodName).toList();
        return methods.containsAll(List.of("stopLeftover", "pause"));
    }

    @Test
    void aLeftoverThatIsStillStoppingIsWaitedFor() throws Exception {
        EmbeddedPostgres first = EmbeddedPostgres.start(directory);
        write(first.database(), 7);
        long checkpointer = child("checkpointer");
        OsProcess.signal("STOP", List.of(checkpointer));
        OsProcess.signal("INT", List.of(cluster().processes().postmaster().getAsLong()));
        Eventually.until("it is stopping", () -> cluster().status().equals("stopping"));

        CompletableFuture<EmbeddedPostgres> second = starting();
        OsProcess.signal("CONT", List.of(checkpointer));
        assertThat(written(second.get().database())).containsExactly(7);
    }

    @Test
    void childrenOfADeadServerDoNotKeepTheNextFromStarting() throws Exception {
        EmbeddedPostgres first = EmbeddedPostgres.start(directory);
        write(first.database(), 7);
        OsProcess.signal("STOP", List.of(child("checkpointer")));
        OsProcess.signal("KILL", List.of(cluster().processes().postmaster().getAsLong()));

        EmbeddedPostgres second = EmbeddedPostgres.start(directory);
        assertThat(second.database())
                .as("the address stays, for pools")
                .isEqualTo(first.database());
        assertThat(written(second.database())).containsExactly(7);
    }

    @Test
    void aPidFileOfAnUnrelatedProcessDoesNotPreventAStart() throws Exception {
        EmbeddedPostgres first = EmbeddedPostgres.start(directory);
        write(first.database(), 7);
        List<String> file = Files.readAllLines(cluster().directory().resolve("postmaster.pid"));
        first.stop();
        file.set(0, Long.toString(ProcessHandle.current().pid()));
        for (List<String> left : List.of(file, List.<String>of())) {
            Files.write(cluster().directory().resolve("postmaster.pid"), left);
            EmbeddedPostgres next = EmbeddedPostgres.start(directory);
            assertThat(written(next.database())).containsExactly(7);
            next.stop();
        }
    }

    @Test
    void dataOfAnotherVersionIsRejected() throws Exception {
        Files.createDirectory(cluster().directory());
        Files.writeString(cluster().directory().resolve("PG_VERSION"), "9\n");
        assertThatThrownBy(() -> EmbeddedPostgres.start(directory))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("written by PostgreSQL 9")
                .hasMessageContaining("they rebuild it, one node after the other");
    }

    @Test
    void aFailedStartReportsTheReason() {
        assertThatThrownBy(
                        () ->
                                EmbeddedPostgres.start(
                                        directory, settings("shared_buffers", "plenty")))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(temporary.toString(), "shared_buffers");
    }

    @Test
    @Tag("ci")
    void theLogIsRotatedWhileTheServerRunsAndBeforeAFailedStartIsQuoted() throws Exception {
        EmbeddedPostgres server = EmbeddedPostgres.start(directory);
        Path log = temporary.resolve("postgres/postgres.log");
        String flood = "DO $$ BEGIN RAISE LOG '% flooded', repeat('x', 3000000); END $$";
        SharedServer.run(server.database(), flood);
        server.rotateLog();
        SharedServer.run(server.database(), "DO $$ BEGIN RAISE LOG 'later'; END $$");
        assertThat(log).content().contains("later").doesNotContain("flooded", "\0");
        assertThat(log.resolveSibling("postgres.log.1"))
                .hasSize(2 << 20)
                .content()
                .contains("flooded");

        SharedServer.run(server.database(), flood);
        server.stop();
        aFailedStartReportsTheReason();
        assertThat(log).content().doesNotContain("flooded");
    }

    @Test
    @Tag("ci")
    void nodesThatStartConcurrentlyUnpackTheBinariesOnce() throws Exception {
        String place =
                "-Dringfence.embedded-postgres.binaries-directory=" + temporary.resolve("programs");
        Path one = temporary.resolve("one");
        Path other = temporary.resolve("other");
        try (ChildJvm first = ChildJvm.start(one, "r1", "postgres", place);
                ChildJvm second = ChildJvm.start(other, "r2", "postgres", place)) {
            assertThat(first.reached()).isNotEqualTo(second.reached());
        } finally {
            EmbeddedPostgres.stopLeftover(one);
            EmbeddedPostgres.stopLeftover(other);
        }
        assertThat(temporary.resolve("programs").toFile().list()).hasSize(2).contains("lock");
    }

    private CompletableFuture<EmbeddedPostgres> starting() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return EmbeddedPostgres.start(directory);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                });
    }

    private PostgresDataDirectory cluster() {
        return new PostgresDataDirectory(directory.postgres());
    }

    private void signal(String signal) {
        OsProcess.signal(signal, cluster().processes().all());
    }

    private long child(String kind) throws Exception {
        for (long pid : cluster().processes().children()) {
            if (Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains(kind)) return pid;
        }
        throw new AssertionError("no " + kind);
    }

    private static int port(String jdbcUrl) {
        return Integer.parseInt(jdbcUrl.replaceAll(".*:(\\d+)/.*", "$1"));
    }

    private static Config settings(String name, String value) {
        return ConfigFactory.parseString(
                        "ringfence.embedded-postgres.settings." + name + " = " + value)
                .withFallback(ConfigFactory.load());
    }

    private static void write(Database database, int value) throws SQLException {
        SharedServer.run(database, TABLE, "INSERT INTO kept VALUES (" + value + ")");
    }

    private static List<Integer> written(Database database) throws SQLException {
        SharedServer.run(database, TABLE);
        return SharedServer.rows(database, "TABLE kept").stream().map(Integer::valueOf).toList();
    }

    private static String setting(Database database, String name) throws SQLException {
        return SharedServer.rows(database, "SHOW " + name).get(0);
    }
}
