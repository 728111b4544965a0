package io.ringfence.internal.node.runtime;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address at which a node listens. */
public record HostPort(String host, int port) {
    private static final Pattern FORM =
            Pattern.compile("([A-Za-z0-9_.-]+|\\[[0-9A-Fa-f:.]+]):(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    public HostPort {
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    "a port is from 1 to " + PORT_MAX + ", but was " + port);
        }
        // An IPv6 address needs brackets when a port follows.
        if (host.contains(":") && !host.startsWith("[")) host = "[" + host + "]";
    }

    /** Throws {@link IllegalArgumentException} unless the text is {@code HOST:PORT}. */
    public static HostPort parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an address such as 127.0.0.1:25520");
        }
        return new HostPort(matcher.group(1), Integer.parseInt(matcher.group(2)));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
