package io.ringfence.app.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringfence.TestPorts;
import io.ringfence.app.command.ServedCommands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The destinations of {@code backup}: files, links, pipes and devices. */
class BackupCommandTest extends ServedCommands {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String BEGINNING = "ringfence backup 1\n";

    @TempDir private Path directory;
    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("registry.backup");
    }

    private void backup(Path to) {
        assertThat(run("backup", to.toString())).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains("saved the group registry").contains(to.toString());
    }

    private static void assertIsBackup(byte[] bytes) {
        assertThat(new String(bytes, StandardCharsets.ISO_8859_1)).startsWith(BEGINNING);
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static int shell(String command, Path file) throws Exception {
        return new ProcessBuilder("sh", "-c", command, "sh", file.toString()).start().waitFor();
    }

    /** Run as root, a rename would replace a device such as {@code /dev/null}. */
    @Test
    void aDeviceIsNotReplaced() throws Exception {
        assumeTrue(shell("mknod \"$1\" c 1 3 && : >\"$1\"", file) == 0, "only root makes devices");
        backup(file);
        assertThat(shell("test -c \"$1\"", file)).isZero();
        assertThat(directory.toFile().list()).containsExactly(file.getFileName().toString());
    }

    @Test
    void aBackupCanBeWrittenToAPipe() throws Exception {
        assertThat(shell("mkfifo \"$1\"", file)).isZero();
        CompletableFuture<byte[]> read =
                CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return Files.readAllBytes(file);
                            } catch (IOException e) {
                                throw new IllegalStateException(e);
                            }
                        });
        backup(file);
        assertThat(read).succeedsWithin(TIMEOUT).satisfies(BackupCommandTest::assertIsBackup);
    }

    @Test
    void aLinkStaysAndItsTargetIsReplaced() throws Exception {
        Path target = Files.writeString(directory.resolve("target"), "old");
        Files.createSymbolicLink(file, Path.of("target"));
        backup(file);
        assertThat(file).isSymbolicLink();
        assertIsBackup(Files.readAllBytes(target));
    }

    /** Otherwise a crash between the two steps would leave no backup. */
    @Test
    void anOldBackupIsReplacedAtomically() throws Exception {
        backup(file);
        try (WatchService watch = directory.getFileSystem().newWatchService()) {
            directory.register(
                    watch,
                    StandardWatchEventKinds.ENTRY_CREATE,
                    StandardWatchEventKinds.ENTRY_DELETE);
            backup(file);
            List<String> seen = new ArrayList<>();
            while (!seen.contains("ENTRY_CREATE " + file.getFileName())) {
                WatchKey key = watch.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(key).as("more than %s", seen).isNotNull();
                key.pollEvents().forEach(event -> seen.add(event.kind() + " " + event.context()));
                key.reset();
            }
            assertThat(seen).doesNotContain("ENTRY_DELETE " + file.getFileName());
        }
    }

    @Test
    void aBackupIsPrivateOrKeepsTheOldPermissions() throws Exception {
        backup(file);
        assertIsBackup(Files.readAllBytes(file));
        assertThat(mode(file)).isEqualTo("rw-------");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        backup(file);
        assertThat(mode(file)).isEqualTo("rw-r-----");
    }

    /** Nothing is sent. */
    @Test
    void aRemoteNodeCannotSendTheTokenToTheOperatorsOwnMachine() throws IOException {
        BackupCommand command =
                CommandLine.populateCommand(
                        new BackupCommand(), "--url=https://r1.example", "--timeout=1s", "saved");
        PartitionsBackup backup = new PartitionsBackup(command, directory, Optional.empty());
        assertThat(backup.callsTo("https://r2.example", "g-1").url())
                .hasToString("https://r2.example/groups/g-1");
        assertThatIOException()
                .isThrownBy(() -> backup.callsTo("https://127.0.0.1:1", "g-1"))
                .withMessageContaining("only on its own machine");
        assertThatIOException()
                .isThrownBy(() -> backup.callsTo("http://r2.example", "g-1"))
                .withMessageContaining("does not use TLS");
    }

    @Test
    void aDirectoryIsWrongUsageForAGroupWithoutPartitions() {
        assertThat(run("backup", directory.toString())).isEqualTo(2);
        assertThat(terminal.err()).contains(directory + " is a directory: name a file in it");
    }

    /** A directory is right for a group with partitions, and only a node can tell. */
    @Test
    void aNodeThatIsDownIsNamedInsteadOfTheDirectory() {
        String url = "http://127.0.0.1:" + TestPorts.free();
        int exit = run("backup", directory.toString(), "--url", url, "--timeout=1s");
        assertThat(terminal.err()).contains(url).doesNotContain("is a directory");
        assertThat(exit).isEqualTo(1);
    }

    @Test
    void aMissingDirectoryIsNamed() {
        assertThat(run("backup", directory.resolve("none/saved").toString())).isEqualTo(1);
        assertThat(terminal.err())
                .contains("a file cannot be created in " + directory.resolve("none"));
        assertThat(directory).isEmptyDirectory();
    }
}
