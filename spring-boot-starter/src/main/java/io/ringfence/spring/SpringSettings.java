package io.ringfence.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.ringfence.internal.node.validation.SettingNames;
import io.ringfence.persistence.StartupException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Turns the properties {@code ringfence.*} and {@code akka.*} of Spring's environment into
 * settings.
 */
final class SpringSettings {
    /** The starter's own settings, with their defaults. */
    static final Config STARTER =
            ConfigFactory.parseResources(SpringSettings.class, "starter.conf");

    private static final ConfigurationPropertyName RINGFENCE =
            ConfigurationPropertyName.of("ringfence");
    private static final ConfigurationPropertyName AKKA = ConfigurationPropertyName.of("akka");

    private final Environment environment;
    private final Binder binder;
    private final Config defaults = defaults();

    SpringSettings(Environment environment) {
        this.environment = environment;
        this.binder = Binder.get(environment);
    }

    /** The defaults of all libraries and of the default profile. */
    static Config defaults() {
        Config reference = ConfigFactory.defaultReferenceUnresolved().resolve();
        return STARTER.withFallback(reference)
                .withFallback(reference.getConfig("ringfence.profiles.default"));
    }

    /** The settings below {@code ringfence} that have fixed names. */
    static List<String> knownPaths(Config defaults) {
        return defaults.withOnlyPath("ringfence").entrySet().stream()
                .map(Map.Entry::getKey)
                .filter(path -> !isFreeForm(ConfigUtil.splitPath(path)))
                .sorted()
                .toList();
    }

    /** The last element is a name, and no section. */
    private static boolean isFreeForm(List<String> path) {
        return SettingNames.isFreeForm(path.subList(0, path.size() - 1));
    }

    /**
     * @throws StartupException if a property below {@code ringfence} is unknown
     */
    Config read() {
        Map<String, Object> values = new HashMap<>();
        List<String> known = knownPaths(defaults);
        Set<ConfigurationPropertyName> names =
                known.stream().map(ConfigurationPropertyName::of).collect(Collectors.toSet());
        for (String path : known) bind(path, ConfigurationPropertyName.of(path), false, values);
        List<String> unknown = new ArrayList<>();
        for (Property each : properties()) {
            List<String> path = each.path();
            if (AKKA.isAncestorOf(each.name()) || isFreeForm(path)) {
                bind(ConfigUtil.joinPath(path), each.name(), each.list(), values);
            } else if (!each.shared()
                    && !names.contains(each.name())
                    && !isEmptySection(each.name(), names)) {
                unknown.add(each + hint(String.join(".", path), known));
            }
        }
        if (unknown.isEmpty()) return ConfigFactory.parseMap(values, "Spring's environment");
        throw new StartupException("these settings do not exist: " + String.join("; ", unknown));
    }

    /** For an application in which the starter starts no replica. */
    void requireNone() {
        List<String> given =
                properties().stream()
                        .filter(each -> !each.shared() && RINGFENCE.isAncestorOf(each.name()))
                        .map(Property::toString)
                        .toList();
        if (given.isEmpty()) return;
        throw new StartupException(
                "nothing reads "
                        + String.join("; ", given)
                        + ". The starter reads these settings if the application has a bean of"
                        + " Entity, EventSourced or StateMachine, and none of ReplicaHost");
    }

    private boolean isEmptySection(
            ConfigurationPropertyName name, Set<ConfigurationPropertyName> known) {
        return known.stream().anyMatch(name::isAncestorOf)
                && binder.bind(name, Bindable.of(String.class)).orElse("").isEmpty();
    }

    private static String hint(String path, List<String> known) {
        int start = "ringfence.".length();
        return SettingNames.nearest(
                        path.substring(start),
                        known.stream().map(each -> each.substring(start)).toList())
                .map(near -> ", did you mean ringfence." + near + "?")
                .orElse("");
    }

    private void bind(
            String path,
            ConfigurationPropertyName name,
            boolean indexed,
            Map<String, Object> values) {
        ConfigValue standard = defaults.hasPath(path) ? defaults.getValue(path) : null;
        if (indexed || (standard != null && standard.valueType() == ConfigValueType.LIST)) {
            binder.bind(name, Bindable.listOf(String.class))
                    .ifBound(list -> values.put(path, list));
        } else {
            binder.bind(name, Bindable.of(String.class))
                    .ifBound(text -> values.put(path, switched(text, standard)));
        }
    }

    /**
     * YAML reads {@code on} and {@code off} as booleans, but settings such as {@code heap.full}
     * need the words.
     */
    private static String switched(String text, ConfigValue standard) {
        if (standard == null
                || isBoolean(String.valueOf(standard.unwrapped()))
                || !isBoolean(text)) {
            return text;
        }
        return text.equals("true") ? "on" : "off";
    }

    private static boolean isBoolean(String text) {
        return text.equals("true") || text.equals("false");
    }

    /**
     * @param name without the index of a list
     * @param shared whether it is a system property. Other libraries use those too, so an unknown
     *     one is no error
     */
    private record Property(
            ConfigurationPropertyName name, boolean list, boolean shared, Origin origin) {
        List<String> path() {
            return IntStream.range(0, name.getNumberOfElements())
                    .mapToObj(i -> name.getElement(i, Form.ORIGINAL))
                    .toList();
        }

        @Override
        public String toString() {
            return String.join(".", path()) + (origin == null ? "" : " (" + origin + ")");
        }
    }

    private List<Property> properties() {
        List<Property> all = new ArrayList<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (!(source instanceof IterableConfigurationPropertySource names)) continue;
            String title =
                    source.getUnderlyingSource() instanceof PropertySource<?> named
                            ? named.getName()
                            : "";
            // The name of a variable has lost the dashes and the case that a free-form key needs.
            if (title.endsWith(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
                continue;
            }
            for (ConfigurationPropertyName name : names) {
                if (!RINGFENCE.isAncestorOf(name) && !AKKA.isAncestorOf(name)) continue;
                int last = name.getNumberOfElements() - 1;
                boolean list = name.isNumericIndex(last);
                all.add(
                        new Property(
                                list ? name.chop(last) : name,
                                list,
                                title.equals(
                                        StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME),
                                Origin.from(source.getConfigurationProperty(name))));
            }
        }
        return all;
    }
}
