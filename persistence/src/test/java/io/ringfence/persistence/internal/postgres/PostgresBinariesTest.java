package io.ringfence.persistence.internal.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Previously unpacked binaries with missing or damaged files. */
class PostgresBinariesTest {
    @TempDir Path temporary;

    private Path home;

    @BeforeEach
    void copyThePrograms() throws Exception {
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
        home = CopiedBinaries.into(temporary);
    }

    private PostgresBinaries unpackAgain() throws InterruptedException {
        return PostgresBinaries.ready(Optional.of(temporary), Privileges.detect(temporary));
    }

    private void assertRuns(PostgresBinaries binaries, String program) throws Exception {
        assertThat(binaries.run(program, List.of("--version")).output()).contains("PostgreSQL");
    }

    /** {@code initdb} starts the other binaries through a shell. */
    @Test
    void aPathWithShellMetacharactersIsRejected() throws Exception {
        Path place = temporary.resolve("price$HOME");
        Privileges privileges = Privileges.detect(temporary);
        assertThatThrownBy(() -> PostgresBinaries.ready(Optional.of(place), privileges))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(place.toString())
                .hasMessageContaining("takes no path with one of");
        assertThat(place).doesNotExist();
    }

    private Path aLibrary() throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("lib"))) {
            return files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** A temp file cleaner deletes single files, and a power loss leaves empty ones. */
    @Test
    void completeBinariesStayAndEachKindOfDamageIsNoticed() throws Exception {
        Path list = home.resolve("ringfence.files");
        Object written = Files.getAttribute(list, "unix:ino");
        unpackAgain();
        assertThat(Files.getAttribute(list, "unix:ino")).isEqualTo(written);

        Path aside = temporary.resolve("aside");
        for (Path file : List.of(home.resolve("bin/initdb"), aLink(), aLibrary())) {
            Files.move(file, aside);
            assertThat(PostgresBinaries.isComplete(home)).as("without %s", file).isFalse();
            Files.move(aside, file);
            assertThat(PostgresBinaries.isComplete(home)).isTrue();
        }
        Files.write(aLibrary(), new byte[0]);
        assertThat(PostgresBinaries.isComplete(home)).isFalse();
    }

    @Test
    @Tag("ci")
    void damagedFilesAreUnpackedAgainAndProgramsThatRunStay() throws Exception {
        Object running = Files.getAttribute(home.resolve("bin/postgres"), "unix:ino");
        Path link = aLink();
        Path library = aLibrary();
        long bytes = Files.size(library);
        Files.delete(link);
        Files.delete(home.resolve("bin/initdb"));
        Files.write(library, new byte[0]);
        Files.write(home.resolve("bin/pg_ctl"), new byte[0]);

        PostgresBinaries repaired = unpackAgain();
        assertRuns(repaired, "initdb");
        assertRuns(repaired, "pg_ctl");
        assertThat(library).hasSize(bytes);
        assertThat(link).isSymbolicLink();
        assertThat(Files.getAttribute(home.resolve("bin/postgres"), "unix:ino")).isEqualTo(running);
    }

    private Path aLink() throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("lib"))) {
            return files.filter(Files::isSymbolicLink).findFirst().orElseThrow();
        }
    }
}
