package io.ringfence.persistence.internal.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileModesTest {
    @TempDir Path temporary;

    private Path make(String name, String mode) throws IOException {
        Path path = temporary.resolve(name);
        if (name.endsWith("/")) Files.createDirectory(path);
        else Files.createFile(path);
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(Path file) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(file, "unix:mode") & 07777);
    }

    @Test
    void dataBecomesPrivateAndNoLinkIsFollowed() throws IOException {
        Path outside = make("outside/", "2770");
        Path foreign = make("outside/file", "660");
        Path data = make("data/", "2770");
        Path base = make("data/base/", "2770");
        Path table = make("data/base/1", "660");
        Files.createSymbolicLink(data.resolve("pg_wal"), outside);
        Files.createSymbolicLink(data.resolve("file"), foreign);
        Path link = Files.createSymbolicLink(temporary.resolve("link"), outside);

        assertThat(FileModes.repairData(data)).isTrue();
        assertThat(FileModes.repairData(link)).isFalse();
        FileModes.repairSecret(data.resolve("file"));
        assertThat(new String[] {mode(data), mode(base), mode(table), mode(outside), mode(foreign)})
                .containsExactly("700", "700", "600", "2770", "660");
    }

    /** PostgreSQL lets a group read its data, for backups. */
    @Test
    void aDirectoryThatPostgresAcceptsIsNotSearched() throws IOException {
        Path data = make("data/", "750");
        Path table = make("data/1", "660");
        assertThat(FileModes.repairData(data)).isFalse();
        assertThat(new String[] {mode(data), mode(table)}).containsExactly("750", "660");
    }

    @Test
    void programsStayExecutableForAllAndWritableForTheirOwner() throws IOException {
        Path home = make("home/", "2775");
        Path program = make("home/postgres", "775");
        FileModes.repairPrograms(home);
        assertThat(new String[] {mode(home), mode(program)}).containsOnly("755");
    }
}
