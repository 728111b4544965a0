package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A compiled release of a user's application, the shop in {@code src/test/releases}.
 *
 * @param classPath with Ringfence first, so that its class data sharing archive matches
 */
public record ShopRelease(String name, String classPath) {
    private static final Path SOURCES = Path.of("src", "test", "releases");
    private static final Path CLASSES = Path.of("target", "releases").toAbsolutePath();

    /** What the shop's log contains, and in which release. */
    public enum Kind {
        EVENTS_ONE("one", "events"),
        EVENTS_TWO("two", "events"),
        COMMANDS_ONE("one", "commands"),
        COMMANDS_TWO("two", "versions"),
        EVENTS_VALUES("values", "events"),
        COMMANDS_VALUES("values", "commands");

        private final List<String> parts;

        Kind(String... parts) {
            this.parts = List.of(parts);
        }
    }

    /** Compiles the release against the current build. */
    public static ShopRelease of(Kind kind) throws IOException {
        return of(kind, "today", NodeProcess.jar());
    }

    /**
     * @param build a name for that build of Ringfence
     */
    public static ShopRelease of(Kind kind, String build, Path jar) throws IOException {
        String name = build + "-" + kind;
        Path classes = CLASSES.resolve(name);
        TestCluster.delete(classes);
        Files.createDirectories(classes);
        List<Path> sources = new ArrayList<>(sources("program"));
        for (String part : kind.parts) sources.addAll(sources(part));
        compile(sources, jar, classes);
        return new ShopRelease(name, jar + File.pathSeparator + classes);
    }

    private static List<Path> sources(String part) throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES.resolve(part))) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    /** Fails with the compiler's output. */
    public static void compile(List<Path> sources, Path jar, Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> options =
                List.of("--release", "17", "-proc:none", "-cp", jar + "", "-d", classes + "");
        StringWriter said = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled =
                    compiler.getTask(
                                    said,
                                    files,
                                    null,
                                    options,
                                    null,
                                    files.getJavaFileObjectsFromPaths(sources))
                            .call();
            assertThat(compiled).as(said::toString).isTrue();
        }
    }
}
