package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A query of the alert rules or of the dashboard.
 *
 * @param template the annotations or the legend, which refer to labels of the result
 */
public record PromQuery(String expression, String template) {
    static final Path ALERTS = Path.of("../deploy/alerts.yaml");

    /** The labels that Prometheus gives to a target. */
    private static final Set<String> ADDED = Set.of("cluster", "namespace", "job", "instance");

    /** Values that depend on the dashboard's user, on a second node or on a second release. */
    private static final Set<String> UNSEEN = Set.of("$group", "learner", "messages.held");

    public static List<PromQuery> ofAlerts() throws IOException {
        return matches(
                        "(?s)expr: \\|?(.*?)\n {8}\\w.*?annotations:(.*?)manual:",
                        Files.readString(ALERTS))
                .map(rule -> new PromQuery(rule.group(1), rule.group(2)))
                .toList();
    }

    static List<PromQuery> ofDashboard() throws IOException {
        var dashboard = HttpGroup.JSON.readTree(Path.of("../deploy/grafana.json").toFile());
        return dashboard.findParents("expr").stream()
                .map(t -> new PromQuery(t.path("expr").asText(), t.path("legendFormat").asText()))
                .toList();
    }

    /** Asserts that a scrape has each metric, label and label value that this query names. */
    public void assertIsAnsweredBy(String scrape) {
        Set<String> labels = new HashSet<>(ADDED);
        List<MatchResult> selectors =
                matches("(?<![$\\w])([a-z]+_\\w+)\\b(?! ?\\()(\\{[^}]*})?", expression).toList();
        assertThat(selectors).as(expression).isNotEmpty();
        for (MatchResult selector : selectors) {
            List<String> series =
                    scrape.lines()
                            .filter(line -> line.split("[{ ]", 2)[0].equals(selector.group(1)))
                            .toList();
            assertThat(series).as("the series of " + selector.group()).isNotEmpty();
            String all = String.join("\n", series);
            matches("(\\w+)=\"", all).forEach(label -> labels.add(label.group(1)));
            if (selector.group(2) != null) assertMatchers(selector.group(2), all);
        }
        List<String> named = new ArrayList<>();
        matches("\\b(?:by|on|ignoring|group_left) \\(([^)]+)\\)", expression)
                .forEach(list -> named.addAll(List.of(list.group(1).split(", "))));
        List<String> shown =
                matches("\\{\\{ ?(?:\\$labels\\.)?(\\w+)", template).map(l -> l.group(1)).toList();
        named.addAll(shown);
        assertThat(named).as(expression).isSubsetOf(labels);
        matches("^\\s*\\w+ by \\(([^)]+)\\)", expression)
                .forEach(
                        kept ->
                                assertThat(shown)
                                        .as(expression)
                                        .isSubsetOf(kept.group(1).split(", ")));
    }

    private void assertMatchers(String matchers, String series) {
        for (MatchResult matcher : matches("(\\w+)[=!]~?=?\"([^\"]*)\"", matchers).toList()) {
            for (String value : matcher.group(2).split("\\|", -1)) {
                String expected = UNSEEN.contains(value) ? "" : value + "\"";
                assertThat(series)
                        .as(expression)
                        .containsPattern("[{,]" + matcher.group(1) + "=\"" + expected);
            }
        }
    }

    static Stream<MatchResult> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results();
    }
}
