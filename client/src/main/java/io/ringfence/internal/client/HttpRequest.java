package io.ringfence.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A request that can be sent to any node.
 *
 * @param path including the query, if any
 * @param headers alternating names and values
 */
public record HttpRequest(String method, String path, List<String> headers, byte[] body) {
    private static final byte[] NOTHING = {};

    /** Rejects characters in the path or a header that would break the request's framing. */
    public HttpRequest {
        requireVisible(path, '!');
        for (String header : headers) requireVisible(header, ' ');
    }

    private static void requireVisible(String text, char lowest) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= lowest && text.charAt(i) <= '~') continue;
            throw new IllegalArgumentException(
                    "invalid character in a request path or header: " + text);
        }
    }

    public static HttpRequest get(String path) {
        return new HttpRequest("GET", path, List.of(), NOTHING);
    }

    public HttpRequest as(String other) {
        return new HttpRequest(other, path, headers, body);
    }

    /** Appends a query parameter, given as {@code name=value}. */
    public HttpRequest query(String parameter) {
        String longer = path + (path.indexOf('?') < 0 ? "?" : "&") + parameter;
        return new HttpRequest(method, longer, headers, body);
    }

    public HttpRequest header(String name, String value) {
        List<String> more = new ArrayList<>(headers);
        more.add(name);
        more.add(value);
        return new HttpRequest(method, path, more, body);
    }

    public HttpRequest body(byte[] sent) {
        return new HttpRequest(method, path, headers, sent);
    }

    /** Whether this is a read, which is safe to retry. */
    public boolean isRead() {
        return method.equals("GET");
    }

    boolean has(String header) {
        return IntStream.range(0, headers.size() / 2)
                .anyMatch(i -> headers.get(2 * i).equalsIgnoreCase(header));
    }

    /**
     * Percent-encodes bytes for a path or a query. Only letters, digits and {@code - _} are left
     * unchanged. A dot is encoded too, because it has a meaning in a path.
     */
    public static String escaped(byte[] bytes) {
        return URLEncoder.encode(new String(bytes, ISO_8859_1), ISO_8859_1)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace(".", "%2E");
    }
}
