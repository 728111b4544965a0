package io.ringfence.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A request, for whichever node.
 *
 * @param path with the query, if there is any
 * @param headers names and values in turn
 */
public record HttpRequest(String method, String path, List<String> headers, byte[] body) {
    private static final byte[] NOTHING = {};

    /**
     * @throws IllegalArgumentException when a part has a character that would end it
     */
    public HttpRequest {
        requireVisible(path, '!');
        for (String header : headers) requireVisible(header, ' ');
    }

    private static void requireVisible(String text, char lowest) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= lowest && text.charAt(i) <= '~') continue;
            throw new IllegalArgumentException("no part of a request: " + text);
        }
    }

    /** One without a body that changes nothing. */
    public static HttpRequest get(String path) {
        return new HttpRequest("GET", path, List.of(), NOTHING);
    }

    /** The same with another method. */
    public HttpRequest as(String other) {
        return new HttpRequest(other, path, headers, body);
    }

    /** With one more parameter, {@code name=value}. */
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

    /** Whether it does no harm to send it again. */
    public boolean isRead() {
        return method.equals("GET");
    }

    boolean has(String header) {
        return IntStream.range(0, headers.size() / 2)
                .anyMatch(i -> headers.get(2 * i).equalsIgnoreCase(header));
    }

    /**
     * Bytes as a part of a path or a query. Only letters, digits and {@code - _} pass. A dot does
     * not, because it has a meaning in a path.
     */
    public static String escaped(byte[] bytes) {
        return URLEncoder.encode(new String(bytes, ISO_8859_1), ISO_8859_1)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace(".", "%2E");
    }
}
