package io.ringfence.internal.replica.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueType;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigListsTest {
    @Test
    void aListStaysAList() {
        Config config = ConfigFactory.parseString("a = [x, y]");
        assertThat(ConfigLists.with(config, "a", List.of("z")).getValue("a").unwrapped())
                .isEqualTo(List.of("z"));
    }

    @Test
    void aNumberedListKeepsAllItsIndexes() {
        Config config = ConfigFactory.parseString("a { 0 = x, 1 = y }");
        Config longer = ConfigLists.with(config, "a", List.of("u", "v", "w"));
        assertThat(longer.getValue("a").valueType()).isEqualTo(ConfigValueType.OBJECT);
        assertThat(longer.getStringList("a")).containsExactly("u", "v", "w");
        Config shorter = ConfigLists.with(config, "a", List.of("z"));
        assertThat(shorter.getStringList("a")).containsExactly("z", "z");
    }
}
