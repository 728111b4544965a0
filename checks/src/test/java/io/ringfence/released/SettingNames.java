package io.ringfence.released;

import static java.util.stream.Collectors.toCollection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The settings that our {@code reference.conf} files have, with their defaults, a line each. */
final class SettingNames {
    private static final List<Path> MODULES =
            Stream.of("api", "persistence", "node", "http", "app")
                    .map(module -> Path.of("..", module, "src", "main"))
                    .toList();

    /**
     * What others read, with all below it: of Akka, its plugins, HikariCP, PostgreSQL and its
     * driver.
     */
    private static final Set<String> OF_OTHERS =
            Set.of(
                    "akka",
                    "akka-defaults",
                    "actor-system",
                    "journal",
                    "dispatcher",
                    "journal-dispatcher",
                    "lease-operation-timeout",
                    "snapshot-store",
                    "properties",
                    "settings");

    private static final Pattern LITERAL = Pattern.compile("\"([^\"\\n]+)\"");

    private SettingNames() {}

    static List<String> offered() {
        return MODULES.stream()
                .map(module -> module.resolve("resources/reference.conf"))
                .flatMap(file -> lines(ConfigFactory.parseFile(file.toFile())))
                .sorted()
                .toList();
    }

    private static Stream<String> lines(Config settings) {
        // Ours lie over those of the plugins, which are not for us to promise.
        Config plugins = ConfigFactory.parseString("jdbc-journal {}, jdbc-snapshot-store {}");
        Config ours = settings.withFallback(plugins).resolve();
        return ours.entrySet().stream()
                .map(
                        each ->
                                each.getKey()
                                        + " = "
                                        + each.getValue().render(ConfigRenderOptions.concise()));
    }

    /**
     * Those of ours that no code reads: a part of their path is in no text of any source.
     *
     * @param settings as {@link #offered} lists them
     */
    static List<String> unread(List<String> settings) {
        Set<String> words = new TreeSet<>();
        for (Path module : MODULES) words.addAll(wordsBelow(module.resolve("java")));
        return settings.stream()
                .map(line -> line.substring(0, line.indexOf(" = ")))
                .filter(path -> path.startsWith("ringfence."))
                .filter(path -> !words.containsAll(ownPartsOf(path)))
                .toList();
    }

    private static List<String> ownPartsOf(String path) {
        return ConfigUtil.splitPath(path).stream()
                .takeWhile(part -> !OF_OTHERS.contains(part))
                .toList();
    }

    private static Set<String> wordsBelow(Path sources) {
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(Files::isRegularFile)
                    .flatMap(SettingNames::wordsIn)
                    .collect(toCollection(TreeSet::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<String> wordsIn(Path source) {
        try {
            return LITERAL.matcher(Files.readString(source))
                    .results()
                    .flatMap(literal -> Stream.of(literal.group(1).split("[^A-Za-z0-9-]+")))
                    .map(word -> word.replaceFirst("^--", ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
