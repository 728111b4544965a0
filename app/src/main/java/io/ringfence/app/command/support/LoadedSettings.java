package io.ringfence.app.command.support;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.ringfence.http.TextFile;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The settings of this process. They are loaded only if a file or a system property sets any,
 * because parsing HOCON takes longer than most commands.
 */
public final class LoadedSettings {
    private final Optional<File> path;
    private final int unreadableExit;
    private final Map<String, String> reference = Defaults.reference();

    /** The operator's settings file; empty without one. */
    private final Optional<Config> file;

    private final Optional<Config> options;

    private LoadedSettings(Optional<File> path, Optional<Config> file, int unreadableExit) {
        this.path = path;
        this.unreadableExit = unreadableExit;
        this.file = file;
        this.options = file.map(this::options);
    }

    /**
     * Loads the operator's file, if any.
     *
     * @param exit of the {@link CommandFailure} for a file that is unreadable, now or later
     */
    public static LoadedSettings of(Optional<File> path, int exit) {
        if (path.isEmpty() && !hasSystemProperties()) {
            return new LoadedSettings(path, Optional.empty(), exit);
        }
        try {
            return new LoadedSettings(path, Optional.of(read(path, exit)), exit);
        } catch (ConfigException e) {
            throw unreadable(e, exit);
        }
    }

    private static Config read(Optional<File> path, int exit) {
        path.filter(File::isFile).ifPresent(file -> requireUtf8(file, exit));
        ConfigParseOptions strict = ConfigParseOptions.defaults().setAllowMissing(false);
        return path.map(f -> ConfigFactory.parseFile(f, strict)).orElse(ConfigFactory.empty());
    }

    private static void requireUtf8(File file, int exit) {
        try {
            TextFile.read(file.toPath());
        } catch (IllegalArgumentException | IOException e) {
            throw unreadable(e, exit);
        }
    }

    /** Whether a system property sets a Ringfence setting, or configures the config library. */
    private static boolean hasSystemProperties() {
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith("ringfence.") || name.startsWith("config.")) return true;
        }
        return false;
    }

    /** Loads the full reference configuration only if a substitution in the file needs it. */
    private Config options(Config read) {
        try {
            return ConfigFactory.defaultOverrides()
                    .withFallback(read)
                    .withFallback(ConfigFactory.parseMap(reference))
                    .resolve();
        } catch (ConfigException.UnresolvedSubstitution e) {
            return ConfigFactory.load(read);
        }
    }

    /** The settings from which options take their defaults; empty if none were loaded. */
    public Config options() {
        return options.orElse(ConfigFactory.empty());
    }

    /** The path of the operator's file. */
    public Optional<File> path() {
        return path;
    }

    /** The value that the settings have for an option. */
    Optional<String> option(String setting) {
        return options.isPresent()
                ? text(options.get(), setting)
                : Optional.ofNullable(reference.get(setting));
    }

    private static Optional<String> text(Config config, String setting) {
        if (!config.hasPath(setting)) return Optional.empty();
        ConfigValue value = config.getValue(setting);
        if (value.valueType() != ConfigValueType.LIST) {
            return Optional.of(config.getString(setting));
        }
        List<?> all = (List<?>) value.unwrapped();
        return Optional.of(all.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    /** The settings in the operator's file alone. */
    public Config file() {
        return file.orElse(ConfigFactory.empty());
    }

    /** The settings in the operator's file, merged over the reference configuration. */
    public Config all() {
        try {
            return ConfigFactory.load(file());
        } catch (ConfigException e) {
            throw unreadable(e, unreadableExit);
        }
    }

    private static CommandFailure unreadable(Exception e, int exit) {
        return new CommandFailure(exit, "the settings cannot be read: " + e.getMessage());
    }
}
