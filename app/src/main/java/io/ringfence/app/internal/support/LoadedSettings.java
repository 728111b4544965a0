package io.ringfence.app.internal.support;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The settings of this process. The options of commands are read without the reference
 * configuration, because parsing that takes as long as a whole command.
 */
public final class LoadedSettings {
    private static final String DEFAULTS = "io/ringfence/app/options.conf";

    private final Optional<File> path;
    private final int unreadableExit;
    private final Config file;
    private final Config options;

    /**
     * Loads the operator's file, if any.
     *
     * @param unreadableExit of the {@link CommandFailure} for a file that is unreadable, now or
     *     later
     */
    public LoadedSettings(Optional<File> path, int unreadableExit) {
        this.path = path;
        this.unreadableExit = unreadableExit;
        try {
            file = path.isPresent() ? read(path.get()) : ConfigFactory.empty();
            options = options(file);
        } catch (ConfigException | IOException e) {
            throw unreadable(e, unreadableExit);
        }
    }

    private static Config read(File file) throws IOException {
        try {
            // The config library would replace invalid bytes, even in a password.
            if (file.isFile()) Utf8.text(Files.readAllBytes(file.toPath()));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        return ConfigFactory.parseFile(file, ConfigParseOptions.defaults().setAllowMissing(false));
    }

    /** Loads the reference configuration only if a substitution in the file needs it. */
    private static Config options(Config file) {
        try {
            return ConfigFactory.defaultOverrides()
                    .withFallback(file)
                    .withFallback(ConfigFactory.parseResources(DEFAULTS))
                    .resolve();
        } catch (ConfigException.UnresolvedSubstitution e) {
            return ConfigFactory.load(file);
        }
    }

    /** The settings from which options take their defaults. */
    public Config options() {
        return options;
    }

    /** The path of the operator's file. */
    public Optional<File> path() {
        return path;
    }

    /** The value that the settings have for an option. */
    public Optional<String> option(String setting) {
        if (!options.hasPath(setting)) return Optional.empty();
        ConfigValue value = options.getValue(setting);
        if (value.valueType() != ConfigValueType.LIST) {
            return Optional.of(options.getString(setting));
        }
        List<?> all = (List<?>) value.unwrapped();
        return Optional.of(all.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    /** The settings in the operator's file alone. */
    public Config file() {
        return file;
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
