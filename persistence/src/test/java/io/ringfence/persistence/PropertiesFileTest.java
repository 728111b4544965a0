package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.journal.PropertiesFile;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PropertiesFileTest {
    @TempDir private Path directory;

    @Test
    void whatIsWrittenIsRead() {
        PropertiesFile file = new PropertiesFile(directory.resolve("a.properties"));
        Map<String, String> values = Map.of("shop|r1 =", " caf\u00e9\n#1");

        file.write(values);

        assertThat(file.read().orElseThrow()).isEqualTo(values);
    }

    /** UTF-8 cannot encode half of a surrogate pair. */
    @Test
    void aWriteThatIsNotReadBackFails() {
        PropertiesFile file = new PropertiesFile(directory.resolve("a.properties"));

        assertThatThrownBy(() -> file.write(Map.of("key", "\ud83d")))
                .hasMessageContaining("a.properties does not contain what was written");
    }
}
