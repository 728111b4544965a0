package io.ringfence.style;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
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

/** The tables of settings are made from the {@code reference.conf} by {@code -Drewrite}. */
class SettingsPageTest {
    private static final String PAGE = "docs/operate/settings.md";
    private static final String HEAD = "| setting and default | meaning |\n|---|---|\n";
    private static final String OURS = "ringfence.";

    /** The rows of the first table, in order, each by its first setting. */
    private static final List<String> COMMON =
            List.of(
                    """
                    replica profile actor-system join reader activation shutdown-hook status.page
                    heap.full heap.budget leader.command-size reply-size registry.value-bytes-max
                    read-lease sessions.time-to-live sessions.open snapshots.every-entries
                    outbox.size outbox.call-timeout downing.replica-margin http.allowed-hosts
                    embedded-postgres.binaries-directory
                    """
                            .split("\\s+"));

    /** The page ends with a table of these, without their values. */
    private final List<String> others =
            Pages.found(
                    "`([a-z.-]+)`(?=[^|\n]* \\| )",
                    Pages.text(PAGE).split("also contain these")[1]);

    private final Config usual = profile("default");
    private final Config fast = profile("fast");

    private static Config profile(String name) {
        return RingfenceConfig.load(
                ConfigFactory.parseMap(Map.of(OURS + "replica", "r1", OURS + "profile", name)));
    }

    @Test
    void theTablesHaveTheDefaultsAndCommentsOfToday() throws IOException {
        Map<String, String> rows = new LinkedHashMap<>();
        for (String module : List.of("node", "api", "http", "persistence")) {
            rows(Pages.text(module + "/src/main/resources/reference.conf"), rows);
        }
        assertThat(rows.keySet()).containsAll(COMMON);
        String common = String.join("", COMMON.stream().map(rows::remove).toList());
        String[] text = Pages.text(PAGE).split(Pattern.quote(HEAD) + "(\\|.*\n)*");
        String made =
                text[0] + HEAD + common + text[1] + HEAD + String.join("", rows.values()) + text[2];
        if (System.getProperty("rewrite") != null) {
            Files.writeString(Pages.ROOT.resolve(PAGE), made);
        }
        assertThat(Pages.text(PAGE))
                .contains("(`fast`: 800 ms) | When a leader has sent nothing")
                .isEqualTo(made);
    }

    /** One for each comment, with the settings below it. */
    private void rows(String reference, Map<String, String> rows) {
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

    private void add(String assignment, List<String> settings) {
        String[] parts = assignment.split(" = ", 2);
        String path = parts[0].replace("ringfence.profiles.default.", "");
        if (!path.startsWith(OURS)
                || others.stream().anyMatch(o -> (path + ".").startsWith(OURS + o + "."))) {
            return;
        }
        String value = parts[1].startsWith("$") ? usual.getString(path) : parts[1];
        String other = path.equals(parts[0]) ? "" : " (`fast`: " + fast.getString(path) + ")";
        settings.add("`" + path.substring(OURS.length()) + "` = " + value + other);
    }
}
