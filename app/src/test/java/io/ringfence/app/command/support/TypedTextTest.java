package io.ringfence.app.command.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TypedTextTest {
    private static final Charset ASCII = StandardCharsets.US_ASCII;
    private static final Charset UTF_8 = StandardCharsets.UTF_8;

    @TempDir private Path process;

    /** The text that a JVM in that locale decodes from the same bytes. */
    private static String read(String typed, Charset typedIn, Charset locale) {
        return new String(typed.getBytes(typedIn), locale);
    }

    private void wrote(String file, Charset charset, String... parts) throws IOException {
        Files.write(process.resolve(file), (String.join("\0", parts) + "\0").getBytes(charset));
    }

    @Test
    void argumentsSurviveALocaleThatCannotDecodeThem() throws IOException {
        wrote("cmdline", UTF_8, "java", "-jar", "x.jar", "put", "ключ", "", "a");
        TypedText text = new TypedText(process, ASCII);
        assertThat(text.arguments("put", read("ключ", UTF_8, ASCII), "", "a"))
                .containsExactly("put", "ключ", "", "a");
    }

    @Test
    void invalidUtf8IsRejected() throws IOException {
        wrote("cmdline", StandardCharsets.ISO_8859_1, "java", "put", "é", "a");
        for (Charset locale : List.of(ASCII, UTF_8)) {
            TypedText text = new TypedText(process, locale);
            String read = read("é", StandardCharsets.ISO_8859_1, locale);
            assertThatThrownBy(() -> text.arguments("put", read, "a"))
                    .isInstanceOf(CommandFailure.class)
                    .hasMessageContainingAll("argument 2 is not text in UTF-8", "LC_ALL");
        }
    }

    @Test
    void anUnrecoverableArgumentIsRejected() throws IOException {
        String read = read("ключ", UTF_8, ASCII);
        TypedText text = new TypedText(process, ASCII);
        assertThatThrownBy(() -> text.arguments("get", read))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("argument 2", "LC_ALL=C.UTF-8");
        wrote("cmdline", UTF_8, "java", "@all-of-it");
        assertThatThrownBy(() -> text.arguments("get", read)).isInstanceOf(CommandFailure.class);
        assertThat(new TypedText(process, UTF_8).arguments("get", "\uFFFD"))
                .containsExactly("get", "\uFFFD");
    }

    @Test
    void variablesSurviveALocaleThatCannotDecodeThem() throws IOException {
        wrote("environ", UTF_8, "RINGFENCE_URL_X=1", "RINGFENCE_URL=http://ключ=1", "HOME=/дом");
        String lost = read("http://ключ=1", UTF_8, ASCII);
        Map<String, String> read =
                Map.of("RINGFENCE_URL", lost, "HOME", read("/дом", UTF_8, ASCII));
        assertThat(new TypedText(process, ASCII).environment(read))
                .containsEntry("RINGFENCE_URL", "http://ключ=1")
                .containsEntry("HOME", read.get("HOME"));
    }
}
