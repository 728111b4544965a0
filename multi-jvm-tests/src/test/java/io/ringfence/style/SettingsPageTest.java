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
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The table of all settings is made from the {@code reference.conf}; {@code -Drewrite} does it. */
class SettingsPageTest {
    private static final String PAGE = "docs/operate/settings.md";
    private static final String HEAD = "| setting and default | meaning |\n|---|---|\n";
    private static final String OURS = "ringfence.";

    /** What others read, what the node sets itself, and earlier names. */
    private static final Pattern LEFT_OUT =
            Pattern.compile(
                    "\\.(akka-defaults|actor-systems|profiles|properties|settings|status"
                            + "|voters|files"
                            + "|journal|(journal-)?dispatcher|snapshot-store|lease-class|provider"
                            + "|downing\\.(actor|look|fresh|pause|grace|patience))(\\.|$)");

    private final Config usual = profile("default");
    private final Config fast = profile("fast");

    private static Config profile(String name) {
        return RingfenceConfig.load(
                ConfigFactory.parseMap(Map.of(OURS + "replica", "r1", OURS + "profile", name)));
    }

    @Test
    void theTableHasTheDefaultsAndCommentsOfToday() throws IOException {
        String page = Pages.text(PAGE);
        StringBuilder made = new StringBuilder(page.substring(0, page.indexOf(HEAD)) + HEAD);
        for (String module : List.of("node", "api", "http", "persistence")) {
            rows(Pages.text(module + "/src/main/resources/reference.conf"), made);
        }
        if (System.getProperty("rewrite") != null) {
            Files.writeString(Pages.ROOT.resolve(PAGE), made);
        }
        assertThat(Pages.text(PAGE))
                .contains("(`fast`: 800 ms) | When a leader has sent nothing")
                .isEqualTo(made.toString());
    }

    /** One for each comment, with the settings below it. */
    private void rows(String reference, StringBuilder table) {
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
            table.append("| ").append(String.join("<br>", settings));
            String meaning = String.join(" ", comment).replaceAll("\\./ringfence( node)?", "`$0`");
            table.append(" | ").append(meaning).append(" |\n");
        }
    }

    private void add(String assignment, List<String> settings) {
        String[] parts = assignment.split(" = ", 2);
        String path = parts[0].replace("ringfence.profiles.default.", "");
        if (!path.startsWith(OURS) || LEFT_OUT.matcher(path).find()) return;
        String value = parts[1].startsWith("$") ? usual.getString(path) : parts[1];
        String other = path.equals(parts[0]) ? "" : " (`fast`: " + fast.getString(path) + ")";
        settings.add("`" + path.substring(OURS.length()) + "` = " + value + other);
    }
}
