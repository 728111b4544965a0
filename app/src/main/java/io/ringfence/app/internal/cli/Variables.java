package io.ringfence.app.internal.cli;

import io.ringfence.app.internal.support.Console;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the {@code RINGFENCE_} variables as environment files and Kubernetes set them. */
final class Variables {
    static final String PREFIX = "RINGFENCE_";

    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://\\S+:\\d+");

    private Variables() {}

    /**
     * Cleans up the {@code RINGFENCE_} variables: strips quotes and the carriage return of Windows
     * line endings, and drops the service links that Kubernetes sets for services whose names start
     * with {@code ringfence}.
     *
     * @param command the subcommand; {@code node} also warns about the dropped variables
     */
    static Map<String, String> cleaned(Map<String, String> set, Console console, String command) {
        Map<String, String> read = new HashMap<>(set);
        read.replaceAll(
                (name, value) ->
                        name.startsWith(PREFIX) ? unquoted(name, withoutReturn(value)) : value);
        for (String name : List.copyOf(read.keySet())) {
            boolean isLink = SERVICE_LINK.matcher(read.get(name)).matches();
            if (!isLink || !name.startsWith(PREFIX) || !name.endsWith("_PORT")) continue;
            String link = read.remove(name);
            if (command.equals("node")) console.err().println(ignoredWarning(name, link));
        }
        return read;
    }

    private static String ignoredWarning(String name, String link) {
        return "ringfence: "
                + name
                + " is "
                + link
                + ", Kubernetes' link to a service of that name, and is ignored; set"
                + " enableServiceLinks: false in the pod to remove it";
    }

    /** {@code docker --env-file} passes quotes on. A password may have quotes of its own. */
    private static String unquoted(String name, String value) {
        boolean quoted = value.matches("\"[^\"]*\"|'[^']*'") && !name.endsWith("_PASSWORD");
        return quoted ? value.substring(1, value.length() - 1) : value;
    }

    private static String withoutReturn(String value) {
        return value.endsWith("\r") ? value.substring(0, value.length() - 1) : value;
    }
}
