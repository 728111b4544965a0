package io.ringfence.app.command.support;

import io.ringfence.app.demo.DemoAddresses;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The defaults of options: the environment variable, or else the setting. For {@code --http-port}
 * of {@code node} these are {@code RINGFENCE_HTTP_PORT} and {@code ringfence.node.http-port}.
 * Clients share {@code ringfence.client}.
 */
public record Defaults(LoadedSettings settings, Map<String, String> environment) {
    /**
     * A copy of the options' defaults in {@code reference.conf}, because parsing that file takes
     * longer than most commands. A test compares the two.
     */
    private static final String REFERENCE =
            """
            client.url=http://127.0.0.1:8081
            client.timeout=5s
            client.json=false
            client.consistency=linearizable
            node.host=127.0.0.1
            node.port=25520
            node.http-host=127.0.0.1
            node.http-port=8081
            node.stop-at-end-of-input=false
            demo.nodes=3
            demo.dir=ringfence-demo
            demo.http-port=8081
            list.limit=100
            lease.acquire.ttl=10s
            lease.list.limit=100
            lock.ttl=10s
            timestamp.count=1
            status.watch=false
            init.timeout=60s
            step-down.timeout=60s
            transfer.timeout=60s
            member.add.timeout=60s
            member.promote.timeout=60s
            member.remove.timeout=60s
            member.replace.timeout=60s
            bench.write.outstanding=64
            bench.write.seconds=10
            bench.write.value-bytes=100
            bench.write.keys=1000
            bench.read.outstanding=64
            bench.read.seconds=10
            bench.read.value-bytes=100
            bench.read.keys=1000
            bench.mixed.outstanding=64
            bench.mixed.seconds=10
            bench.mixed.value-bytes=100
            bench.mixed.keys=1000
            bench.mixed.reads=90
            """;

    /** Options that take a duration. A bare number means milliseconds, as in all settings. */
    private static final Set<String> DURATIONS = Set.of("timeout", "ttl", "wait");

    /** Options without defaults, because variables of these names may mean something else. */
    private static final Set<String> COMMAND_LINE_ONLY = Set.of("prefix", "file");

    /**
     * @param command the qualified name, such as {@code ringfence.lease.acquire}
     * @param option the name without leading dashes
     * @param isClient whether the command is a client; {@code node} has options of the same names
     */
    public Optional<String> of(String command, String option, boolean isClient) {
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

    /** The built-in defaults, by setting path. */
    static Map<String, String> reference() {
        Map<String, String> settings = new HashMap<>();
        for (String line : REFERENCE.split("\n")) {
            int equals = line.indexOf('=');
            settings.put("ringfence." + line.substring(0, equals), line.substring(equals + 1));
        }
        return settings;
    }
}
