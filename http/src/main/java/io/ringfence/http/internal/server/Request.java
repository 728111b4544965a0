package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** An HTTP request as the client sent it. Its parts are decoded on demand. */
public final class Request {
    /** The source of the body. */
    public interface Source {
        /**
         * Reads the entire body. The stage fails with a {@link Refusal}: 413 if the body exceeds
         * the limit, 408 if it does not arrive in time. Call it once, before the route's handler
         * returns.
         *
         * @throws Refusal 413 if {@code Content-Length} exceeds the limit
         */
        CompletionStage<Payload> read(Body.Limit limit, Duration within);
    }

    private final String method;
    private final String path;
    private final String query;
    private final Function<String, List<String>> headers;
    private final Source body;
    private Optional<Caller> caller = Optional.empty();

    /**
     * @param target as in the request line, with or without scheme and authority
     * @param headers the values of all headers of a name
     */
    public Request(
            String method, String target, Function<String, List<String>> headers, Source body) {
        int mark = target.indexOf('?');
        String whole = mark < 0 ? target : target.substring(0, mark);
        int start = whole.startsWith("/") ? 0 : whole.indexOf('/', whole.indexOf("//") + 2);
        this.method = method;
        this.path = start < 0 ? "" : whole.substring(start);
        this.query = mark < 0 ? "" : target.substring(mark + 1);
        this.headers = headers;
        this.body = body;
    }

    public String method() {
        return method;
    }

    /** Whether the method is safe (RFC 9110). */
    boolean isRead() {
        return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    }

    /** Called once, before the request reaches its route. */
    void admit(Caller sender) {
        caller = Optional.of(sender);
    }

    public Caller caller() {
        return caller.orElseThrow();
    }

    /** Still percent-encoded. */
    public String path() {
        return path;
    }

    /** The query as it was sent, with its question mark; empty without one. */
    public String rawQuery() {
        return query.isEmpty() ? "" : "?" + query;
    }

    /**
     * The decoded value of the first query parameter with that name.
     *
     * @throws Refusal 400 if it is not UTF-8
     */
    public Optional<String> query(String name) {
        for (int from = 0; from < query.length(); ) {
            int next = query.indexOf('&', from);
            int end = next < 0 ? query.length() : next;
            int sign = query.indexOf('=', from);
            if (sign > 0 && sign < end && decoded(query.substring(from, sign)).equals(name)) {
                return Optional.of(decoded(query.substring(sign + 1, end)));
            }
            from = end + 1;
        }
        return Optional.empty();
    }

    private static String decoded(String text) {
        return PercentEncoding.decode("query", text.replace('+', ' '));
    }

    /** The values of all headers of that name, without the spaces around them. */
    public List<String> headers(String name) {
        return headers.apply(name);
    }

    /** The value of the first header with that name. */
    public Optional<String> header(String name) {
        return headers(name).stream().findFirst();
    }

    public CompletionStage<Payload> body(Body.Limit limit, Duration within) {
        return body.read(limit, within);
    }
}
