package io.ringfence.app;

import io.ringfence.app.command.Execution;
import java.security.Security;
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
        if (args.length > 0 && WITHOUT_LOG.contains(args[0])) {
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
        shortenDnsCache();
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
