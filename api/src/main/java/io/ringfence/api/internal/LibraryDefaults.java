package io.ringfence.api.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.util.List;
import java.util.Map;

/**
 * Detects missing default settings. Each library has its own {@code reference.conf}, and a fat jar
 * loses defaults unless its build merges these files.
 */
public final class LibraryDefaults {
    private static final ConfigResolveOptions ALLOW_UNRESOLVED =
            ConfigResolveOptions.defaults().setAllowUnresolved(true);

    private LibraryDefaults() {}

    /** Returns the defaults of all libraries, after {@link #check}ing them. */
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
     * @param libraries maps each library to a setting that only its own file contains
     * @throws ConfigException if the defaults of a library are missing
     */
    public static void check(Config config, Map<String, String> libraries) {
        Config known = config.resolve(ALLOW_UNRESOLVED);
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
