package io.ringfence.app.internal.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonFileTest {
    private static final String ADVICE = "The file must be JSON in UTF-8, and not compressed";

    @TempDir private Path directory;

    /** The items with their places, and then the problem that ends them. */
    private List<String> read(byte[] content) throws IOException {
        List<String> items = new ArrayList<>();
        Path file = Files.write(directory.resolve("items"), content);
        try (JsonFile json = new JsonFile(file.toString())) {
            for (var item = json.nextItem(); item != null; item = json.nextItem()) {
                items.add(item.place() + ": " + new String(item.json(), UTF_8));
            }
        } catch (JsonFile.Malformed e) {
            items.add(e.place() + ": " + e.getMessage());
        }
        return items;
    }

    private List<String> read(String content) throws IOException {
        return read(content.getBytes(UTF_8));
    }

    @Test
    void joinedFilesOfLinesAndArraysAreRead() throws IOException {
        assertThat(read("\uFEFF{\"a\":[1]}\r\n\uFEFF[]\n[{\n\"b\" : 2},\n [3]]\n\n{}"))
                .containsExactly(
                        "line 1: {\"a\":[1]}",
                        "element 1 (line 3): {\"b\":2}",
                        "element 2 (line 5): [3]",
                        "line 7: {}");
    }

    @Test
    void noDigitOrCharacterChanges() throws IOException {
        String exact =
                "{\"\\uD83D\":[9007199254740993,-0.0,1.50,1E+400,\"é\\uDE00\\u0000\\n\\\\uD83D\"]}";

        assertThat(read("[" + exact + "]")).containsExactly("element 1 (line 1): " + exact);
    }

    @Test
    void anArrayMayBeLargerThanALine() throws IOException {
        String element = "{\"a\":\"" + "x".repeat(800_000) + "\"}";

        assertThat(read("[" + element + "," + element + ",[" + element + "," + element + "]]"))
                .hasSize(3)
                .endsWith("element 3 (line 1): it has more than 1,572,864 bytes");
    }

    @Test
    void aFileThatIsCutOffIsNamed() throws IOException {
        assertThat(read("[{},\n{}"))
                .hasSize(3)
                .last()
                .asString()
                .startsWith("element 3 (line 2): it ends");
        assertThat(read("{}\n{\"a\":\"b")).last().asString().startsWith("line 2: it ends");
    }

    @Test
    void theAdviceFitsAnyFileThatIsNotJsonInUtf8() throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write("{}".getBytes(UTF_8));
        }

        assertThat(read(compressed.toByteArray())).singleElement().asString().endsWith(ADVICE);
        assertThat(read("key,total\n1,2")).singleElement().asString().endsWith(ADVICE);
        assertThat(read("{}\n{\"a\":\"é\"}".getBytes(ISO_8859_1)))
                .containsExactly("line 1: {}", "line 2: it is not UTF-8. " + ADVICE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NaN",
                "+1",
                "-Infinity",
                "/* */1",
                "[1}",
                "01",
                "'a'",
                "[1,]",
                "[1",
                "\"\t\"",
                ".5",
                "\u001e1"
            })
    void aSyntaxErrorNamesNoSettingOfJackson(String value) throws IOException {
        assertThat(read("{\"a\":" + value + "}"))
                .singleElement()
                .asString()
                .startsWith("line 1: it is not JSON")
                .doesNotContain("Feature", "ALLOW", "`");
    }
}
