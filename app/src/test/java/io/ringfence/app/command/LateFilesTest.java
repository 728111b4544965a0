package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node whose files are not right yet exits with 1, after which a supervisor restarts it. */
@Timeout(60)
class LateFilesTest {
    private final Terminal terminal = new Terminal();

    @TempDir Path directory;

    private int node(Map<String, String> environment, String options) {
        String line = "node --replica r1 --voters r1 --seeds 127.0.0.1:25520 --data-dir DIR/data ";
        String all = (line + options).replace("DIR", directory.toString());
        return terminal.run(environment, all.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --http-token-file DIR/none | ''                        | there is no token file
                    --http-token-file DIR/file | ''                        | holds no token
                    --http-token-file DIR/file | null                      | lookup of the secret
                    --http-token-file DIR/file | t name=a write-keys       | may be damaged: line 1
                    --config DIR/none          | ''                        | cannot be read
                    --config DIR/file          | ringfence.node { jdbc-pas | cannot be read
                    --config DIR/file          | a = ${unset}              | cannot be read
                    --config DIR/file | ringfence.node.http-token = null      | http-token is null
                    --config DIR/file | ringfence.node.http-token-file = null | token-file is null
                    --config DIR/file | ringfence.node.http-token = "null"    | lookup of the secret
                    --tls-cert DIR/file --tls-key DIR/none | -----BEGIN CERT | holds no certificate
                    """)
    void aFileThatIsMissingOrUnfinishedIsNoUsageError(String options, String text, String sentence)
            throws IOException {
        Files.writeString(directory.resolve("file"), text);
        assertThat(node(Map.of(), options)).isEqualTo(1);
        assertThat(terminal.err()).contains(sentence);
        assertThat(directory.resolve("data")).doesNotExist();
    }

    /** systemd reads the file with the variables again at each start. */
    @Test
    void anInvalidTokenIsFinalOnlyOnTheCommandLine() {
        assertThat(node(Map.of("RINGFENCE_HTTP_TOKEN", "null"), "")).isEqualTo(1);
        assertThat(node(Map.of("RINGFENCE_HTTP_TOKEN", ""), "")).isEqualTo(1);
        assertThat(node(Map.of(), "--http-token null")).isEqualTo(2);
    }

    @Test
    void aMissingOptionIsFinalOnceTheSettingsAreWritten() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "");
        assertThat(terminal.run(Map.of(), "node", "--config", file.toString())).isEqualTo(1);
        Files.writeString(file, "ringfence.node.replica = r1\n");
        assertThat(terminal.run(Map.of(), "node", "--config", file.toString())).isEqualTo(2);
    }
}
