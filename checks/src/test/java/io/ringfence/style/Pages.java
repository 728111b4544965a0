package io.ringfence.style;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The README, the policies beside it, and the pages of {@code docs}, by their paths in the
 * checkout.
 */
final class Pages {
    static final Path ROOT = Path.of("..");

    private Pages() {}

    static List<String> all() {
        return Stream.concat(
                        Stream.of("README.md", "CONTRIBUTING.md", "SECURITY.md", "UPGRADING.md"),
                        below("docs").stream().filter(name -> name.endsWith(".md")))
                .sorted()
                .toList();
    }

    /** Without the decisions, which also name what was not chosen. */
    static List<String> manual() {
        return all().stream().filter(page -> !page.startsWith("docs/adr/")).toList();
    }

    /** The text files in the source directories of all modules. */
    static List<String> sources() {
        return Stream.of("pom.xml", "benchmarks/pom.xml")
                .flatMap(
                        pom ->
                                found("<module>(.*)<", text(pom)).stream()
                                        .map(module -> pom.replace("pom.xml", module + "/src")))
                .filter(directory -> Files.exists(ROOT.resolve(directory)))
                .flatMap(directory -> below(directory).stream())
                .filter(name -> name.matches(".*\\.(java|proto|conf|xml|sql|html|js|css|sh|txt)"))
                .toList();
    }

    static List<String> below(String directory) {
        try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
            return files.map(file -> ROOT.relativize(file).toString()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text(String file) {
        try {
            return Files.readString(ROOT.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The code of that language on a page, in order. */
    static List<String> blocks(String page, String language) {
        return found("(?ms)^```" + language + "\n(.*?)^```$", text(page));
    }

    /** The first group of each match. */
    static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(m -> m.group(1)).toList();
    }
}
