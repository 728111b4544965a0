package io.ringfence.app.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.ServedCommands;
import io.ringfence.app.internal.support.Exit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code export} and {@code import} against a group that serves. */
class ExportImportTest extends ServedCommands {
    @TempDir private Path directory;

    @Test
    void importRestoresAnExport() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int i = 100; i < 230; i++) {
            lines.append("{\"key\":\"x/").append(i).append("\",\"value\":\"\u00fc\\n\"}\n");
        }
        lines.append("{\"key\":\"x/bytes\",\"valueBase64\":\"/w==\"}\n");
        // As Windows saves a file.
        String windows = "\uFEFF" + lines.toString().replace("\n", "\r\n") + "\r\n";
        Path file = Files.writeString(directory.resolve("keys.jsonl"), windows);
        assertThat(run("import", file.toString())).isZero();
        assertThat(terminal.out()).isEqualTo("imported 131 keys" + System.lineSeparator());
        assertThat(run("export", "x/")).isZero();
        assertThat(terminal.out().lines().toList()).isEqualTo(lines.toString().lines().toList());
    }

    /** As {@code export > keys.jsonl} writes it in Windows PowerShell. */
    @Test
    void importReadsUtf16AndTxnRejectsIt() throws IOException {
        byte[] text = "\uFEFF{\"key\":\"z\",\"value\":\"1\"}".getBytes(StandardCharsets.UTF_16LE);
        Path file = Files.write(directory.resolve("keys.jsonl"), text);
        assertThat(run("import", file.toString())).isZero();
        assertThat(terminal.out()).contains("imported 1 key");
        assertThat(run("txn", file.toString())).isEqualTo(Exit.USAGE);
        assertThat(terminal.err())
                .isEqualTo("ringfence: " + file + ": line 1 is not UTF-8: save it as UTF-8\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"import", "txn"})
    void invalidUtf8IsRejectedWithItsLineNumber(String command) throws IOException {
        String text =
                command.equals("import")
                        ? "\n{\"key\":\"caf\u00e9\",\"value\":\"x\"}\n"
                        : "{\"then\":\n[{\"put\":\"caf\u00e9\",\"value\":\"x\"}]}";
        Path file = directory.resolve("keys.jsonl");
        Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
        assertThat(run(command, file.toString())).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("line 2", "not UTF-8");
        assertThat(run("list", "caf")).isZero();
        assertThat(terminal.out()).doesNotContain("caf");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"key\":\"twice\",\"value\":\"1\",\"key\":\"other\"}",
                "{\"key\":\"twice\",\"value\":\"1\"",
                "{\"key\":\"twice\",\"value\":\"\\ud83d\"}"
            })
    void aLineThatWouldLoseDataIsRejected(String line) throws IOException {
        Path file = Files.writeString(directory.resolve("keys.jsonl"), "\n" + line + "\n");
        assertThat(run("import", file.toString())).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("line 2 cannot be read");
        assertThat(run("get", "twice")).isEqualTo(Exit.REJECTED);
    }

    @Test
    void theLastValueOfADuplicateKeyWins() throws IOException {
        String twice = "{\"key\":\"y\",\"value\":\"1\"}\n{\"key\":\"y\",\"value\":\"2\"}\n";
        Path file = Files.writeString(directory.resolve("keys.jsonl"), twice);
        assertThat(run("import", file.toString())).isZero();
        assertThat(run("get", "y")).isZero();
        assertThat(terminal.out()).startsWith("2");
    }

    @Test
    void anInvalidLineIsNamed() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("keys.jsonl"), "{\"key\":\"z\",\"value\":\"1\"}\n{}\n");
        assertThat(run("import", file.toString())).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("line 2 cannot be read", "0 keys were imported before");
    }
}
