package io.ringfence.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What IDEs complete is made from the settings and their comments, by {@code -Drewrite}. */
class CompletionTest {
    private static final Path FILE =
            Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

    private final Config defaults = SpringSettings.defaults();
    private final List<String> paths = SpringSettings.knownPaths(defaults);

    /** A resolved substitution has the comment of the setting that it names, and not its own. */
    private final Config unresolved = ConfigFactory.defaultReferenceUnresolved();

    private final Config written =
            SpringSettings.STARTER
                    .withFallback(unresolved)
                    .withFallback(unresolved.getConfig("ringfence.profiles.default"));

    @Test
    void everySettingHasItsDefaultAndItsComment() throws IOException {
        String made =
                paths.stream()
                        .map(this::property)
                        .collect(Collectors.joining(",\n", "{\"properties\": [\n", "\n]}\n"));
        if (System.getProperty("rewrite") != null) Files.writeString(FILE, made);

        assertThat(FILE).content().contains("The port for the other nodes.").isEqualTo(made);
    }

    @Test
    void aSettingWithADeprecatedNameHasItsOwnComment() {
        assertThat(property("ringfence.downing.interval")).contains("How often a voter's node");
        assertThat(property("ringfence.downing.pause-grace")).contains("If a check is late");
    }

    private String property(String path) {
        ConfigValue value = defaults.getValue(path);
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("name", path);
        if (value.valueType() == ConfigValueType.LIST) {
            json.put("type", "java.util.List<java.lang.String>");
            defaults.getStringList(path).forEach(json.putArray("defaultValue")::add);
        } else {
            String type = value.valueType() == ConfigValueType.BOOLEAN ? "Boolean" : "String";
            json.put("type", "java.lang." + type).put("defaultValue", defaults.getString(path));
        }
        String own = comment(origin(path));
        String section = path.substring(0, path.lastIndexOf('.'));
        return json.put(
                        "description",
                        own.isEmpty() ? comment(defaults.getValue(section).origin()) : own)
                .toString();
    }

    private ConfigOrigin origin(String path) {
        int dot = path.lastIndexOf('.');
        return written.getObject(path.substring(0, dot)).get(path.substring(dot + 1)).origin();
    }

    /** Settings on consecutive lines share a comment. */
    private String comment(ConfigOrigin origin) {
        List<String> own = origin.comments();
        if (!own.isEmpty()) return own.stream().map(String::strip).collect(Collectors.joining(" "));
        return paths.stream()
                .map(this::origin)
                .filter(
                        other ->
                                Objects.equals(other.url(), origin.url())
                                        && other.lineNumber() == origin.lineNumber() - 1)
                .findFirst()
                .map(this::comment)
                .orElse("");
    }
}
