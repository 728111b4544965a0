package io.ringfence.persistence.internal.jdbc;

import io.ringfence.persistence.StartupException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks a JDBC URL before the driver sees it. The driver, the pool and the server repeat a URL or
 * its parts in their errors, and a malformed URL can have its password in any part.
 */
public final class JdbcUrl {
    private static final String SCHEME = "jdbc:postgresql:";
    private static final String HOST = "(?:\\[[^\\]/?@]*]|[^:/?@,;&=\\[\\s]*)(?::\\d{1,5})?";
    private static final Pattern HOSTS = Pattern.compile(HOST + "(?:," + HOST + ")*");
    private static final Pattern PORT = Pattern.compile(":(\\d+)(?=,|$)");
    private static final int PORT_MAX = 65_535;

    /** Non-PostgreSQL URLs that are safe to show: a word, or a host and name without a query. */
    private static final Pattern HARMLESS =
            Pattern.compile("(?:[a-z:]+://[\\w.-]+(?::\\d{1,5})?/)?[\\w.-]*");

    private JdbcUrl() {}

    /**
     * Returns if the driver accepts the URL, and any password is where the driver expects one.
     *
     * @throws StartupException with a message that reveals no secret from the URL
     */
    public static void check(String url) {
        if (!url.startsWith(SCHEME)) throw invalid(url, "it does not start with " + SCHEME);
        String address = address(url).substring(SCHEME.length());
        String name = address.startsWith("//") ? checkHosts(url, address.substring(2)) : address;
        checkText(url, name, "the name of the database");
        int query = url.indexOf('?');
        if (query < 0) return;
        for (String parameter : url.substring(query + 1).split("&", -1)) {
            checkParameter(url, parameter);
        }
    }

    /** A URL that passed {@link #check}, without its parameters. */
    public static String address(String url) {
        int query = url.indexOf('?');
        return query < 0 ? url : url.substring(0, query);
    }

    /** Returns the name of the database, which follows the hosts. */
    private static String checkHosts(String url, String rest) {
        if (rest.isEmpty()) return "";
        int slash = rest.indexOf('/');
        String hosts = slash < 0 ? rest : rest.substring(0, slash);
        boolean valid = HOSTS.matcher(hosts).matches() && portsAreValid(hosts);
        // In app:5432/x@host/name the first slash belongs to a password.
        boolean oneSlash = slash >= 0 && slash == rest.lastIndexOf('/');
        if (valid && oneSlash) return rest.substring(slash + 1);
        if (url.contains("@") && !(valid && !rest.contains("@"))) {
            throw invalid(url, "give the user and the password separately, not before the host");
        }
        if (!valid) throw invalid(url, "a host or a port is invalid");
        throw invalid(
                url, slash < 0 ? "it names no database" : "the name of the database has a slash");
    }

    private static boolean portsAreValid(String hosts) {
        Matcher port = PORT.matcher(hosts);
        while (port.find()) {
            int number = Integer.parseInt(port.group(1));
            if (number < 1 || number > PORT_MAX) return false;
        }
        return true;
    }

    private static void checkParameter(String url, String parameter) {
        int equals = parameter.indexOf('=');
        if (equals < 0) return;
        String value = parameter.substring(equals + 1);
        if (parameter.substring(0, equals).endsWith("password")) decode(url, value, "a password");
        else checkText(url, value, "a parameter");
    }

    private static void checkText(String url, String text, String what) {
        if (!decode(url, text, what).toLowerCase(Locale.ROOT).contains("password=")) return;
        throw invalid(url, what + " contains a password; parameters follow as ?a=1&b=2");
    }

    private static String decode(String url, String text, String what) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // The cause is left out, because its message quotes the text.
            throw invalid(url, what + " has an invalid escape; write % as %25");
        }
    }

    private static StartupException invalid(String url, String reason) {
        String shown = HARMLESS.matcher(url).matches() ? "'" + url + "'" : "the JDBC URL";
        return new StartupException(
                "%s is not an address of a PostgreSQL database: %s. The form is %s//host:5432/name"
                        .formatted(shown, reason, SCHEME));
    }
}
