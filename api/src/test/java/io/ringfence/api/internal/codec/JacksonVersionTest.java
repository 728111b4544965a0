package io.ringfence.api.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JacksonVersionTest {
    private static Optional<String> problem(String databind, String core, String annotations) {
        Map<String, String> versions =
                Map.of(
                        "jackson-databind",
                        databind,
                        "jackson-core",
                        core,
                        "jackson-annotations",
                        annotations);
        return JacksonVersion.problem(artifact -> Optional.of(versions.get(artifact)));
    }

    @ParameterizedTest
    @CsvSource({"2.16.0, 2.16.0, 2.16.0", "2.21.8, 2.21.2, 2.21", "2.17.2, 2.22.0-rc1, 2.22"})
    void matchingJarsAreAccepted(String databind, String core, String annotations) {
        assertThat(problem(databind, core, annotations)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "2.15.4, 2.15.4, 2.15.4, 'jackson-databind is 2.15.4, but 2.16 or later'",
        "2.9.10.8, 2.21.8, 2.21, 'jackson-databind is 2.9.10.8, but 2.16 or later'",
        "2.21.8, 2.13.5, 2.21, 'jackson-core is 2.13.5, but 2.21 or later'",
        "2.21.8, 2.21.8, 2.19.4, 'jackson-annotations is 2.19.4, but 2.21 or later'"
    })
    void anOlderJarIsNamed(String databind, String core, String annotations, String text) {
        assertThat(problem(databind, core, annotations).orElseThrow()).startsWith(text);
    }

    @Test
    void aServiceNeedsNoJackson() {
        assertThat(JacksonVersion.problem(artifact -> Optional.empty())).isEmpty();
    }
}
