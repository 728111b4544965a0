package io.ringfence.http;

import io.ringfence.HostedGroup;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A watch of the application's own state machine as server-sent events: see {@link
 * OperatorHttp#watch(WatchRoute)}. Immutable.
 *
 * @param name the last part of the path {@code /v1/watch/NAME}
 * @param query makes the query of a request. An {@link IllegalArgumentException} is status 400
 * @param data the text of a reply; empty for the JSON of the state machine's default codec
 * @param origins of the web pages that may read the stream, such as {@code https://shop.example}
 * @param open whether the route needs no token, even if the server has tokens
 */
public record WatchRoute<C, R>(
        String name,
        HostedGroup<C, R> group,
        Function<Parameters, C> query,
        Optional<Function<R, String>> data,
        Set<String> origins,
        boolean open) {
    /** The parameters in the URL of a request. */
    @FunctionalInterface
    public interface Parameters {
        /** The decoded value of that parameter. */
        Optional<String> get(String name);
    }

    public WatchRoute {
        if (!name.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new IllegalArgumentException(
                    "a watch's name must be 1 to 64 of the characters a-z A-Z 0-9 _ -");
        }
        origins = Set.copyOf(origins);
    }

    /** The functions of a route are called on the server's threads, and must not block. */
    public static <C, R> WatchRoute<C, R> of(
            String name, HostedGroup<C, R> group, Function<Parameters, C> query) {
        return new WatchRoute<>(name, group, query, Optional.empty(), Set.of(), false);
    }

    /** For a state machine with a codec of its own, or for events that differ from its replies. */
    public WatchRoute<C, R> withData(Function<R, String> text) {
        return new WatchRoute<>(name, group, query, Optional.of(text), origins, open);
    }

    /**
     * @param allowed as a browser sends them in the header {@code Origin}, or {@code *} for all
     */
    public WatchRoute<C, R> withOrigins(String... allowed) {
        return new WatchRoute<>(name, group, query, data, Set.copyOf(List.of(allowed)), open);
    }

    /** A browser's {@code EventSource} cannot send a token. */
    public WatchRoute<C, R> withoutToken() {
        return new WatchRoute<>(name, group, query, data, origins, true);
    }
}
