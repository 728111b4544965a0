package io.ringfence.api.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.util.List;
import java.util.Map;

/**
 * The defaults of each library are in a {@code reference.conf} of its own. Whoever puts several
 * jars together into one loses them, unless he keeps all these files.
 */
public final class LibraryDefaults {
    private static final ConfigResolveOptions PARTLY =
            ConfigResolveOptions.defaults().setAllowUnresolved(true);

    private LibraryDefaults() {}

    /**
     * The defaults of all libraries.
     *
     * @param libraries as {@link #check} has them
     * @throws ConfigException as there
     */
    public static Config all(Map<String, String> libraries) {
        try {
            Config all = ConfigFactory.defaultReferenceUnresolved();
            check(all, libraries);
            return all;
        } catch (ConfigException.UnresolvedSubstitution e) {
            // A library refers to the defaults of another.
            check(ConfigFactory.parseResources("reference.conf"), libraries);
            throw e;
        }
    }

    /**
     * @param config with or without its substitutions resolved
     * @param libraries each with a setting that only its own file has
     * @throws ConfigException which names the libraries without defaults, and says what to do
     */
    public static void check(Config config, Map<String, String> libraries) {
        Config known = config.resolve(PARTLY);
        List<String> lost =
                libraries.keySet().stream()
                        .filter(library -> !known.hasPath(libraries.get(library)))
                        .sorted()
                        .toList();
        if (lost.isEmpty()) return;
        throw new ConfigException.Generic(
                "the default settings of "
                        + String.join(", ", lost)
                        + " are missing. Each library has them in its own reference.conf, and Akka"
                        + " also in version.conf. A jar that is made of several needs the text of"
                        + " all these files: with Maven's shade plugin by an AppendingTransformer"
                        + " for each of the two names");
    }
}
