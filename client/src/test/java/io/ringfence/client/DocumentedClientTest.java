package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code samples in {@code docs/server/java-client.md}. */
@Tag("ci")
class DocumentedClientTest {
    private static final String ADDRESS = "http://127.0.0.1:8081";

    /** The template that wraps the snippets after the first. */
    private static final String AROUND =
            """
            import io.ringfence.client.*;
            import java.nio.file.Path;
            import java.time.Duration;

            abstract class Code%d {
                String token;
                RegistryClient client;

                void run() {
            %s
                }
            }
            """;

    @TempDir Path directory;

    @Test
    void theFirstProgramRunsAndTheRestCompiles() throws Exception {
        try (HttpGroup node = HttpGroup.serving()) {
            List<String> pieces = pieces();
            assertThat(pieces).hasSizeGreaterThan(1);
            assertThat(pieces.get(0)).contains(ADDRESS);
            String hello = pieces.get(0).replace(ADDRESS, node.url());
            write("Hello", hello.replace("class Hello", "public class Hello"));
            for (int i = 1; i < pieces.size(); i++) {
                write("Code" + i, AROUND.formatted(i, pieces.get(i)));
            }
            compile();
            try (URLClassLoader loader =
                    new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
                loader.loadClass("Hello")
                        .getMethod("main", String[].class)
                        .invoke(null, (Object) new String[0]);
            }
            try (RegistryClient client = RegistryClient.connect(node.url())) {
                assertThat(client.get("greeting").orElseThrow().orElseThrow().text())
                        .isEqualTo("hello");
            }
        }
    }

    private static List<String> pieces() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "server/java-client.md"));
        Matcher each = Pattern.compile("(?ms)^```java\n(.*?)^```$").matcher(page);
        List<String> found = new ArrayList<>();
        while (each.find()) found.add(each.group(1));
        return found;
    }

    private void write(String name, String code) throws IOException {
        Files.writeString(directory.resolve(name + ".java"), code);
    }

    private void compile() throws IOException {
        List<String> words = new ArrayList<>(List.of("--release", "17", "-proc:none"));
        words.addAll(List.of("-cp", System.getProperty("java.class.path")));
        words.addAll(List.of("-d", directory.toString()));
        try (var files = Files.newDirectoryStream(directory, "*.java")) {
            for (Path file : files) words.add(file.toString());
        }
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        int code =
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(out, out, words.toArray(String[]::new));
        assertThat(code).as(said::toString).isZero();
    }
}
