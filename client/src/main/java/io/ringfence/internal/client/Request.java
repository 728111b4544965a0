package io.ringfence.internal.client;

/**
 * A request to the group. The {@link Requester} adds the timeout of each attempt.
 *
 * @param repeatable whether it is safe to retry after an unknown outcome
 */
public record Request(HttpRequest http, boolean repeatable) {
    /** A read is repeatable, and a write is not. */
    public static Request of(HttpRequest http) {
        return new Request(http, http.isRead());
    }

    public static Request read(String path) {
        return of(HttpRequest.get(path));
    }

    public static Request write(String method, String path, byte[] body) {
        return of(HttpRequest.get(path).as(method).body(body));
    }

    public boolean isWrite() {
        return !http.isRead();
    }

    public Request asRepeatable() {
        return new Request(http, true);
    }

    public Request withHeader(String name, String value) {
        return new Request(http.header(name, value), repeatable);
    }

    public Request withQuery(String query) {
        return new Request(http.query(query), repeatable);
    }
}
