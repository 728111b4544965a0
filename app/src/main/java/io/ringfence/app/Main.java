package io.ringfence.app;

import io.ringfence.app.command.Execution;
import java.security.Security;
import java.util.Map;
import java.util.Set;

/** The entry point of {@code ringfence.jar}. */
public final class Main {

    /** How long the JVM caches the address of a name, and the absence of one, in seconds. */
    private static final Map<String, String> NAMES =
            Map.of("networkaddress.cache.ttl", "3", "networkaddress.cache.negative.ttl", "1");

    /** Java's own default for names without an address. */
    private static final String USUAL = "10";

    /** Commands that scripts repeat. They log nothing, and starting Logback would slow them. */
    private static final Set<String> WITHOUT_LOG =
            Set.of("get", "put", "delete", "list", "txn", "lease", "timestamp", "health", "status");

    private Main() {}

    public static void main(String[] args) {
        LogConfiguration.useDefault();
        if (args.length > 0 && WITHOUT_LOG.contains(args[0])) {
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
        rememberNamesBriefly();
        System.exit(Execution.runProcess(args));
    }

    /** A node may come back at another address. What an operator set stays. */
    private static void rememberNamesBriefly() {
        NAMES.forEach(
                (name, seconds) -> {
                    String set = Security.getProperty(name);
                    if (set == null || set.equals(USUAL)) Security.setProperty(name, seconds);
                });
    }
}
