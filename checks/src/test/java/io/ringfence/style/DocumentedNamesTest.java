package io.ringfence.style;

import static io.ringfence.style.Pages.found;
import static io.ringfence.style.Pages.text;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.released.CommandNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** What the documents name is there. */
class DocumentedNamesTest {
    private static final String MANUAL =
            Pages.manual().stream().map(Pages::text).collect(joining()).replace("\\\n", "");
    private static final List<String> SOURCES = Pages.sources();
    private static final List<String> OFFERED =
            CommandNames.offered().stream().map(name -> name.replace("=", "")).toList();

    private static String sources(Predicate<String> named) {
        return SOURCES.stream().filter(named).map(Pages::text).collect(joining());
    }

    @Test
    void commandsHaveTheirOptions() {
        assertThat(found("\\./ringfence ([a-z][^`#)\n]*)", MANUAL))
                .hasSizeGreaterThan(50)
                .allMatch(DocumentedNamesTest::isOffered);
        assertThat(List.of("got k", "get k --to r2", "lease steal jobs"))
                .noneMatch(DocumentedNamesTest::isOffered);
    }

    private static boolean isOffered(String line) {
        String[] words = line.split(" +");
        boolean nested = OFFERED.stream().anyMatch(name -> name.matches(words[0] + " [a-z].*"));
        String command = nested && words.length > 1 ? words[0] + " " + words[1] : words[0];
        return found(" (--[a-z-]+)", line.split(" -- ")[0] + " --help").stream()
                .allMatch(option -> OFFERED.contains(command + " " + option));
    }

    @Test
    void optionsAndVariablesAreKnown() {
        Predicate<String> known = option -> OFFERED.stream().anyMatch(o -> o.endsWith(option));
        assertThat(found("`(--(?!sun-)[a-z-]+)", MANUAL)).isNotEmpty().allMatch(known);
        String commands = sources(name -> name.startsWith("app/src/main/"));
        assertThat(found("\\bRINGFENCE_([A-Z_]+)", MANUAL))
                .filteredOn(name -> !commands.contains("\"RINGFENCE_" + name + "\""))
                .map(name -> "--" + name.toLowerCase(Locale.ROOT).replace('_', '-'))
                .isNotEmpty()
                .allMatch(known);
        String harness = sources(name -> name.matches("benchmarks/\\w+/src/main/.*"));
        assertThat(found("benchmarks/run( [^`\n]*)", MANUAL))
                .flatMap(line -> found("(--[a-z-]+)", line))
                .isNotEmpty()
                .allMatch(option -> harness.contains('"' + option + '"'));
    }

    /** {@code PathsHttpTest} asks a node for each route of the table. */
    @Test
    void routesAreInTheTableOfRoutes() {
        List<String> routes = new ArrayList<>();
        for (String cell : found("(?m)^\\| (`[A-Z]+\\b[^|]*/[^|]*)", text("docs/server/http.md"))) {
            List<String> paths = found("(/[\\w/-]*)`", cell);
            for (String path : paths) {
                boolean whole = path.lastIndexOf('/') > 0;
                String route = whole ? path : paths.get(0).replaceAll("/[^/]*$", path);
                routes.add(route.replaceAll("KEY|NAME|ID", ".+"));
            }
        }
        assertThat(found("(?<!actuator)(/(?:v1|health)/[\\w/-]+)", MANUAL))
                .hasSizeGreaterThan(50)
                .allMatch(
                        path ->
                                routes.stream()
                                        .anyMatch(
                                                r -> path.matches(r) || r.startsWith(path + "/")));
    }

    @Test
    void settingsAreKnown() {
        Config all = RingfenceConfig.load(ConfigFactory.parseString("ringfence.replica = r1"));
        List<String> named =
                new ArrayList<>(found("(?:`|-D)((?:ringfence|akka)(?:\\.[a-z-]+)+)[ =`]", MANUAL));
        for (String block : found("(?ms)^```hocon\n(.*?)^```$", MANUAL)) {
            ConfigFactory.parseString(block).entrySet().forEach(set -> named.add(set.getKey()));
        }
        // Files, and a setting of a module of Akka that only the tests of node have.
        named.removeAll(
                Set.of("ringfence.jar", "ringfence.service", "akka.cluster.sharding.use-lease"));
        assertThat(named).hasSizeGreaterThan(50).allMatch(all::hasPath);
    }

    @Test
    void methodsAndTestsAreThere() {
        assertThat(
                        found(
                                "`((?!Math|Tickets|System|Actor|ClusterSingleton|Routers"
                                        + "|Switch|WayBack)[A-Z][a-z]\\w+\\.\\w+)[`(]",
                                MANUAL))
                .hasSizeGreaterThan(50)
                .allMatch(
                        name -> classes(name.split("\\.")[0]).contains(" " + name.split("\\.")[1]));
        assertThat(found("\\b(?!COMMIT)([A-Z]\\w+(?:Test|IT))\\b(?![. ]java| \\{|::)", MANUAL))
                .hasSizeGreaterThan(50)
                .noneMatch(name -> classes(name).isEmpty());
    }

    /** A reader follows a write by these names. */
    @Test
    void theWayOfAWriteIsThere() {
        String page = text("docs/internals/architecture.md");
        List<String> steps = found("(?m)^\\| \\d+ \\| `(\\w+\\.\\w+)` ", page);
        assertThat(steps.stream().map(step -> step.split("\\.")[0]).distinct())
                .hasSizeBetween(10, 20);
        assertThat(steps).allMatch(step -> declares(step, " "));
    }

    @Test
    void scenariosAndTheirTestsNameEachOther() {
        String page = text("multi-jvm-tests/SCENARIOS.md");
        assertThat(found("`(\\w+(?:Test|IT)\\.\\w+)`", page))
                .isNotEmpty()
                .allMatch(test -> declares(test, "void "));
        assertThat(found("@DisplayName\\(\\s*\"([A-Z]\\d{1,2})\\b", sources(name -> true)))
                .contains("F10")
                .allMatch(id -> page.contains(id + " |"));
    }

    private static boolean declares(String method, String before) {
        String[] names = method.split("\\.");
        return classes(names[0]).contains(before + names[1] + "(");
    }

    private static String classes(String simpleName) {
        return sources(name -> name.endsWith("/" + simpleName + ".java"));
    }

    @Test
    void linesOfTheLogAreWritten() {
        String product = product();
        assertThat(documentedLogMessages()).hasSizeGreaterThan(50).allMatch(product::contains);
    }

    /** A message of only placeholders logs a sentence from elsewhere, which this cannot check. */
    @Test
    void everyWarningAndErrorCanBeLookedUp() {
        List<String> documented = documentedLogMessages();
        assertThat(found("\\.(?:warn|warning|error)\\(\\s*\"([^\"]*[a-zA-Z][^\"]*)\"", product()))
                .hasSizeGreaterThan(50)
                .allMatch(message -> documented.stream().anyMatch(message::contains));
        assertThat(found("\\b(?:report|then)\\(\\s*\"([^\"]+)\"", classes("SnapshotChunks")))
                .as("the operations whose failures SnapshotChunks logs")
                .contains("removing snapshots")
                .isSubsetOf(documented);
    }

    private static List<String> documentedLogMessages() {
        return found("(?m)^\\| (`[^|]*)", text("docs/operate/log-messages.md")).stream()
                .flatMap(cell -> found("`([^`]+)`", cell).stream())
                .toList();
    }

    /** The main sources, in which a text of several lines is one literal. */
    private static String product() {
        return sources(name -> name.contains("/src/main/")).replaceAll("\"\\s*\\+ \"", "");
    }

    @Test
    void linksLeadSomewhere() {
        for (String page : Pages.all()) {
            for (String link : found("]\\(((?!https?://)[^)\\s]+)\\)", text(page))) {
                String[] parts = link.split("#");
                Path to =
                        parts[0].isEmpty() ? Path.of(page) : Path.of(page).resolveSibling(parts[0]);
                assertThat(Pages.ROOT.resolve(to)).as(page).exists();
                if (parts.length > 1) assertThat(anchors(to)).as(page).contains(parts[1]);
            }
        }
        assertThat(found("\\b(docs/[\\w/-]+\\.md)", sources(name -> true))).isSubsetOf(Pages.all());
    }

    private static List<String> anchors(Path page) {
        return found("(?m)^#+ (.*)", text(page.toString())).stream()
                .map(h -> h.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    @Test
    void theReadmeLeadsToEveryPage() {
        assertThat(Pages.manual())
                .filteredOn(page -> page.startsWith("docs/"))
                .allMatch(DocumentedNamesTest::isListed);
    }

    /** The README lists the index of a part, and that index lists the part's pages. */
    private static boolean isListed(String page) {
        String index = page.replaceAll("[^/]+$", "README.md");
        if (page.equals(index) || !Pages.manual().contains(index)) {
            return text("README.md").contains(page);
        }
        return text(index).contains("(" + Path.of(page).getFileName() + ")");
    }

    /** Released fields and labels have such names, and stand as code. */
    @Test
    void sentencesHaveNoWordsOfOurOwn() {
        String prose = MANUAL.replaceAll("`[^`\n]*`", "");
        assertThat(found("(?i)\\b(amnesiac|poisoned|anew|aim|for\\s+dead)\\b", prose)).isEmpty();
    }
}
