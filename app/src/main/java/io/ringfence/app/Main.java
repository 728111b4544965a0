package io.ringfence.app;

import io.ringfence.app.internal.cli.Execution;
import io.ringfence.app.internal.node.LogConfiguration;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The entry point of {@code ringfence.jar}. */
public final class Main {

    /** How long the JVM caches successful and failed DNS lookups, in seconds. */
    private static final Map<String, String> DNS_CACHE_SECONDS =
            Map.of("networkaddress.cache.ttl", "3", "networkaddress.cache.negative.ttl", "1");

    /** The JDK's default for failed lookups. */
    private static final String JDK_NEGATIVE_TTL = "10";

    /** Commands that scripts call often. They log nothing, and Logback starts slowly. */
    private static final Set<String> WITHOUT_LOG =
            Set.of("get", "put", "delete", "list", "txn", "lease", "timestamp", "health", "status");

    private Main() {}

    public static void main(String[] args) {
        LogConfiguration.useDefault();
        // No option has such a type or a Groovy closure, and picocli would look for each class.
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("picocli.converters.excludes", "java.(sql|time).*");
        String command = args.length == 0 ? "" : args[0];
        if (WITHOUT_LOG.contains(command)) {
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
        // Setting a security property starts the JDK's logging, which a short command can skip.
        if (!WITHOUT_LOG.contains(command) || List.of(args).contains("--watch")) shortenDnsCache();
        System.exit(Execution.runProcess(args));
    }

    /** A node may restart at another IP address. A value that an operator set is kept. */
    private static void shortenDnsCache() {
        DNS_CACHE_SECONDS.forEach(
                (name, seconds) -> {
                    String set = Security.getProperty(name);
                    if (set == null || set.equals(JDK_NEGATIVE_TTL)) {
                        Security.setProperty(name, seconds);
                    }
                });
    }
}
