package io.ringfence.app.internal.cli;

import io.ringfence.app.internal.demo.DemoAddresses;
import io.ringfence.app.internal.support.LoadedSettings;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The defaults of options: the environment variable, or else the setting. For {@code --http-port}
 * of {@code node} these are {@code RINGFENCE_HTTP_PORT} and {@code ringfence.node.http-port}.
 * Clients share {@code ringfence.client}.
 */
record Defaults(LoadedSettings settings, Map<String, String> environment) {
    /** Options that take a duration. A bare number means milliseconds, as in all settings. */
    private static final Set<String> DURATIONS = Set.of("timeout", "ttl", "wait");

    /** Options without defaults, because variables of these names may mean something else. */
    private static final Set<String> COMMAND_LINE_ONLY = Set.of("prefix", "file");

    /**
     * @param command the qualified name, such as {@code ringfence.lease.acquire}
     * @param option the name without leading dashes
     * @param isClient whether the command is a client; {@code node} has options of the same names
     */
    Optional<String> of(String command, String option, boolean isClient) {
        if (COMMAND_LINE_ONLY.contains(option)) return Optional.empty();
        String variable = environment.get(variable(option));
        if (variable != null) return Optional.of(variable);
        Optional<String> own = settings.option(command + "." + option);
        boolean shared = own.isEmpty() && isClient;
        Optional<String> set = shared ? settings.option("ringfence.client." + option) : own;
        if (isClient && option.equals("url")) return set.map(this::withDemo);
        return set.map(value -> isMillis(option, value) ? value + "ms" : value);
    }

    /** Expands the URL of a running demo's first node to the URLs of all its nodes. */
    private String withDemo(String url) {
        return of("ringfence.demo", "dir", false)
                .flatMap(directory -> DemoAddresses.startingWith(url, Path.of(directory)))
                .orElse(url);
    }

    private static boolean isMillis(String option, String value) {
        return DURATIONS.contains(option) && value.matches("\\d+");
    }

    static String variable(String option) {
        return "RINGFENCE_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
