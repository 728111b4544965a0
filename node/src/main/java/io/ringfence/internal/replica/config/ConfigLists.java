package io.ringfence.internal.replica.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValueFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sets lists in the configuration of an actor system. */
public final class ConfigLists {
    private ConfigLists() {}

    /**
     * Sets the list at {@code path}. A list given as numbered system properties ({@code
     * -Dakka.cluster.seed-nodes.0=...}) stays numbered and keeps all its indexes, because Akka
     * compares it with those properties and rejects any other form. Surplus indexes repeat the last
     * value.
     */
    public static Config with(Config config, String path, List<String> values) {
        if (values.isEmpty() || !(config.getValue(path) instanceof ConfigObject numbered)) {
            return config.withValue(path, ConfigValueFactory.fromIterable(values));
        }
        Map<String, String> elements = new HashMap<>();
        numbered.keySet().forEach(number -> elements.put(number, values.get(values.size() - 1)));
        for (int i = 0; i < values.size(); i++) elements.put(String.valueOf(i), values.get(i));
        return config.withValue(path, ConfigValueFactory.fromMap(elements));
    }
}
