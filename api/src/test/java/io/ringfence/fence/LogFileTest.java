package io.ringfence.fence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.fence.internal.LogFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
    private static final int MIB = 1 << 20;

    @TempDir Path directory;

    @Test
    void theWriterContinuesInTheEmptiedLogAndTheCopyIsBounded() throws IOException {
        LogFile log = new LogFile(directory.resolve("log"));
        assertThat(log.rotate()).isFalse();
        try (OutputStream writer = Files.newOutputStream(log.path(), CREATE, APPEND)) {
            writer.write(new byte[MIB]);
            assertThat(log.rotate()).isFalse();
            writer.write(new byte[2 * MIB]);
            writer.write("before".getBytes(UTF_8));
            assertThat(log.rotate()).isTrue();
            writer.write("after".getBytes(UTF_8));
        }
        assertThat(log.path()).hasContent("after");
        assertThat(log.previous()).hasSize(2 * MIB).content().endsWith("before");
    }

    @Test
    void theLogIsEmptiedEvenIfTheCopyFails() throws IOException {
        LogFile log = new LogFile(Files.write(directory.resolve("log"), new byte[MIB + 1]));
        Files.createDirectories(log.previous().resolve("in-the-way"));
        assertThatThrownBy(log::rotate).isInstanceOf(IOException.class);
        assertThat(log.path()).isEmptyFile();
    }

    @Test
    void noLinkIsFollowed() throws IOException {
        Path other = Files.write(directory.resolve("other"), new byte[MIB + 2]);
        assertThat(new LogFile(Files.createSymbolicLink(directory.resolve("link"), other)).rotate())
                .isFalse();
        LogFile log = new LogFile(Files.write(directory.resolve("log"), new byte[MIB + 1]));
        Files.createSymbolicLink(log.previous(), other);
        assertThat(log.rotate()).isTrue();
        assertThat(other).hasSize(MIB + 2);
    }
}
