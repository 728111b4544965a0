package io.ringfence.multijvm.guides;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Maven project that a page creates. */
final class TutorialProject {
    private static final Pattern VERSION =
            Pattern.compile("<artifactId>([^<]+)</artifactId>\\s*<version>([^<]+)</version>");

    /** The build may have to fetch plugins that our own build does not use. */
    private static final Duration BUILD = Duration.ofMinutes(15);

    private final Path root;

    TutorialProject(Path root) {
        this.root = root;
    }

    void write(Map<String, String> files) {
        files.forEach(
                (name, text) -> {
                    try {
                        Files.createDirectories(root.resolve(name).getParent());
                        Files.writeString(root.resolve(name), text);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    /** Copies the files of a project in our checkout. */
    void copy(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path name = sources.relativize(file);
                // Skip the output of a build that was run in place.
                if (name.getNameCount() > 1 && !name.startsWith("src")) continue;
                write(Map.of(name.toString(), Files.readString(file)));
            }
        }
    }

    /**
     * @param changes diffs, by file path
     */
    void change(Map<String, String> changes) throws IOException {
        for (Map.Entry<String, String> change : changes.entrySet()) {
            Path file = root.resolve(change.getKey());
            String text = Files.readString(file);
            for (String hunk : change.getValue().split("\n\n")) text = changed(text, hunk);
            Files.writeString(file, text);
        }
    }

    private static String changed(String text, String hunk) {
        String before = lines(hunk, "+");
        assertThat(text.split(Pattern.quote(before), -1)).as(before + " is there once").hasSize(2);
        return text.replace(before, lines(hunk, "-"));
    }

    private static String lines(String hunk, String butFor) {
        return hunk.lines()
                .filter(line -> !line.startsWith(butFor))
                .map(line -> line.substring(1) + "\n")
                .collect(joining());
    }

    /** Asserts that the versions in the project's {@code pom.xml} match those of that checkout. */
    void checkVersions(Path checkout) throws IOException {
        Map<String, String> named = versions(root.resolve("pom.xml"));
        assertThat(named.values().remove("1")).as("its own version is 1").isTrue();
        assertThat(named).containsKey("ringfence-bom");
        // The project's own choice.
        named.keySet().removeAll(Set.of("slf4j-simple", "junit-jupiter"));
        assertThat(versions(checkout.resolve("pom.xml"))).containsAllEntriesOf(named);
    }

    private static Map<String, String> versions(Path pom) throws IOException {
        Map<String, String> versions = new TreeMap<>();
        Matcher each = VERSION.matcher(Files.readString(pom));
        while (each.find()) versions.put(each.group(1), each.group(2));
        return versions;
    }

    /**
     * Runs a Maven command, and returns its output. The project's own test runs with fewer seeds.
     */
    String build(String command) throws IOException {
        return build(command, 0);
    }

    /** Runs a Maven command that must fail, and returns its output. */
    String buildExpectingFailure(String command) throws IOException {
        return build(command, 1);
    }

    private String build(String command, int exitCode) throws IOException {
        LocalRepository.makeOnce();
        Terminal maven = LocalRepository.run(command + " -Dringfence.seeds=3", root, "build");
        try {
            assertThat(maven.exitCode(BUILD)).as(maven::output).isEqualTo(exitCode);
            return maven.output();
        } finally {
            maven.kill();
        }
    }
}
