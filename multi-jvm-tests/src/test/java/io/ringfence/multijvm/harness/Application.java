package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user's application, which a node runs in place of {@code ./ringfence node}.
 *
 * @param jar the build of Ringfence
 * @param classes the rest of the class path
 * @param words the end of a node's command line: its main class, with options and arguments
 */
public record Application(Path jar, List<Path> classes, Function<Node, List<String>> words) {
    private static final Path RELEASES = Path.of("target", "releases").toAbsolutePath();

    /** A test class on the current build. */
    public static Application of(Class<?> main, Function<Node, List<Object>> arguments) {
        return new Application(
                NodeProcess.jar(),
                List.of(Path.of("target", "test-classes").toAbsolutePath()),
                node ->
                        Stream.concat(
                                        Stream.of(main.getName()),
                                        arguments.apply(node).stream().map(String::valueOf))
                                .toList());
    }

    public Application withJar(Path other) {
        return new Application(other, classes, words);
    }

    /** Compiles the sources into an empty directory with that name, and returns the directory. */
    public static Path compile(String name, Path jar, List<Path> sources) throws IOException {
        Path classes = RELEASES.resolve(name);
        TestCluster.delete(classes);
        Files.createDirectories(classes);
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "--release",
                                "17",
                                "-proc:none",
                                "-cp",
                                jar + "",
                                "-d",
                                classes + ""));
        sources.forEach(source -> words.add(source.toString()));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int exitCode =
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(writer, writer, words.toArray(String[]::new));
        assertThat(exitCode).as(output::toString).isZero();
        return classes;
    }

    /**
     * The JVM options with which the node joins its cluster. All nodes are seeds: a single seed
     * that was downed would form its own cluster and stay in it.
     */
    List<String> options(Node node, List<Node> seeds) {
        List<String> jvm = new ArrayList<>(NodeProcess.optionsOf(jar));
        jvm.add("-Dlogback.configurationFile=io/ringfence/app/logback.xml");
        jvm.add("-Dringfence.replica=" + node.replica());
        jvm.add("-Dakka.remote.artery.canonical.hostname=127.0.0.1");
        jvm.add("-Dakka.remote.artery.canonical.port=" + node.port());
        jvm.add("-Dconfig.file=" + seedsFile(node, seeds));
        // Ringfence comes first, so that its class data sharing archive matches.
        jvm.add("-cp");
        jvm.add(
                Stream.concat(Stream.of(jar), classes.stream())
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator)));
        return jvm;
    }

    /** Builds before state machine versions cannot read a list from system properties. */
    private static Path seedsFile(Node node, List<Node> seeds) {
        String addresses =
                seeds.stream()
                        .map(seed -> "\"akka://ringfence@" + seed.address() + "\"")
                        .collect(Collectors.joining(", "));
        Path file = node.dataDirectory().resolveSibling(node.replica() + ".conf");
        try {
            Files.createDirectories(file.getParent());
            return Files.writeString(
                    file,
                    "include classpath(\"application.conf\")\nakka.cluster.seed-nodes = ["
                            + addresses
                            + "]\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
