package io.ringfence.style;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The {@code reference.conf} files explain every setting. The table of the common ones is made from
 * them by {@code -Drewrite}.
 */
class SettingsPageTest {
    private static final String PAGE = "docs/operate/settings.md";
    private static final String HEAD = "| setting and default | meaning |\n|---|---|\n";
    private static final String OURS = "ringfence.";

    /** The rows of the table, in order, each by its first setting. */
    private static final List<String> COMMON =
            words(
                    """
                    replica profile activation shutdown-hook status.page heap.full heap.budget
                    read-lease sessions.time-to-live sessions.open snapshots.every-entries
                    """);

    /** Sections with the settings of Akka and of PostgreSQL, which their own manuals explain. */
    private static final List<String> FOREIGN =
            words(
                    """
                    embedded-postgres.settings session-lock.properties chunk-store.properties
                    journal journal-dispatcher snapshot-store profiles actor-systems akka-defaults
                    downing.actor coordination.lease.lease-class
                    """);

    private final Map<String, String> rows = new LinkedHashMap<>();

    SettingsPageTest() {
        for (String module : List.of("node", "api", "http", "persistence")) {
            read(Pages.text(module + "/src/main/resources/reference.conf"));
        }
    }

    private static List<String> words(String text) {
        return List.of(text.split("\\s+"));
    }

    @Test
    void everySettingHasAComment() {
        assertThat(rows).containsKey("leader.silence");
        assertThat(rows.values()).hasSizeGreaterThan(70).allMatch(row -> row.endsWith(". |\n"));
    }

    @Test
    void theTableHasTheDefaultsAndCommentsOfToday() throws IOException {
        assertThat(rows.keySet()).containsAll(COMMON);
        String common = String.join("", COMMON.stream().map(rows::get).toList());
        String[] text = Pages.text(PAGE).split(Pattern.quote(HEAD) + "(\\|.*\n)*");
        String made = text[0] + HEAD + common + text[1];
        if (System.getProperty("rewrite") != null) {
            Files.writeString(Pages.ROOT.resolve(PAGE), made);
        }
        assertThat(Pages.text(PAGE)).isEqualTo(made);
    }

    /** Adds a row for each comment, with the settings below it. */
    private void read(String reference) {
        Deque<String> blocks = new ArrayDeque<>();
        for (String paragraph :
                reference.replaceAll("(?m)^( *[^#\\s].*\n)(?= *#)", "$1\n").split("\n\n")) {
            List<String> comment = new ArrayList<>();
            List<String> settings = new ArrayList<>();
            for (String line : paragraph.lines().map(String::strip).toList()) {
                if (line.startsWith("#")) comment.add(line.substring(1).strip());
                else if (line.endsWith(" {")) blocks.addLast(line.replace(" {", "."));
                else if (line.equals("}")) blocks.removeLast();
                else if (!line.isEmpty()) add(String.join("", blocks) + line, settings);
            }
            if (settings.isEmpty()) continue;
            String meaning =
                    String.join(" ", comment)
                            .replaceAll("\\./ringfence( node)?", "`$0`")
                            .replaceAll("docs/(\\w+/([\\w-]+)\\.md)", "[$2](../$1)");
            rows.put(
                    settings.get(0).split("`")[1],
                    "| " + String.join("<br>", settings) + " | " + meaning + " |\n");
        }
    }

    private static void add(String assignment, List<String> settings) {
        String[] parts = assignment.split(" = ", 2);
        String path = parts[0].replace("ringfence.profiles.default.", "");
        if (!path.startsWith(OURS)
                || FOREIGN.stream().anyMatch(o -> (path + ".").startsWith(OURS + o + "."))) {
            return;
        }
        settings.add("`" + path.substring(OURS.length()) + "` = " + parts[1]);
    }
}
