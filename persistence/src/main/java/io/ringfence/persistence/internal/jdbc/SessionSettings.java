package io.ringfence.persistence.internal.jdbc;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings that a connection applies before its first use.
 *
 * <p>The driver would send its property {@code options} as a startup parameter, which PgBouncer
 * rejects and a URL with its own {@code options} replaces. So a statement makes these settings.
 *
 * @param properties for the driver
 * @param statement to execute once on each new connection
 */
public record SessionSettings(Config properties, String statement) {
    private static final String OPTIONS = "options";

    private static final Config SOCKETS =
            ConfigFactory.parseMap(Map.of("socketFactory", UtcSockets.class.getName()));

    /** {@code -c name=value} or {@code --name=value}. A backslash escapes the next character. */
    private static final Pattern OPTION =
            Pattern.compile("\\G\\s*(?:-c\\s*|--)([\\w.-]+)=((?:[^\\s\\\\]|\\\\.)*+)\\s*");

    /**
     * A session-level value survives a reload of the server's configuration. Every value except
     * {@code off} waits for the local disk, so the operator's choice for standbys is kept.
     */
    private static final String DURABLE =
            "set_config('synchronous_commit',"
                    + " replace(current_setting('synchronous_commit'), 'off', 'on'), false)";

    /**
     * Takes the settings out of the driver's properties. Options that are not settings of the
     * server stay a startup parameter.
     */
    public static SessionSettings of(Config properties) {
        String options = properties.hasPath(OPTIONS) ? properties.getString(OPTIONS).strip() : "";
        List<String> statements = new ArrayList<>();
        Matcher option = OPTION.matcher(options);
        int end = 0;
        while (option.find()) {
            String value = option.group(2).replaceAll("\\\\(.)", "$1");
            statements.add(
                    "SELECT set_config(%s, %s, false)"
                            .formatted(literal(option.group(1).replace('-', '_')), literal(value)));
            end = option.end();
        }
        statements.add("SELECT " + DURABLE);
        // A missing key would come back from reference.conf; a null hides it.
        Config without = properties.withValue(OPTIONS, ConfigValueFactory.fromAnyRef(null));
        Config rest = end == options.length() ? without : properties;
        return new SessionSettings(rest.withFallback(SOCKETS), String.join("; ", statements));
    }

    private static String literal(String text) {
        return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }
}
