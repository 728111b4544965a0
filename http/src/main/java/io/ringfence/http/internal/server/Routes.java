package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routing table of one group. Only literal paths may be added while the server runs. */
public final class Routes implements Site {
    /** A placeholder for one path segment, in which a slash is percent-encoded. */
    public static final String NAME = "{name}";

    /** A placeholder for the rest of the path, which may contain slashes. */
    public static final String REST = "{name...}";

    /** Handles the requests for one method and path. */
    public interface Handler {
        /**
         * @param name the value of the placeholder, still percent-encoded
         * @throws Refusal if the request is invalid
         */
        CompletionStage<Response> handle(Request request, String name);
    }

    /** A path with a placeholder. */
    private record Pattern(String prefix, String suffix, boolean slashes, Endpoint place) {
        Optional<String> nameIn(String path) {
            int end = path.length() - suffix.length();
            if (end < prefix.length() || !path.startsWith(prefix) || !path.endsWith(suffix)) {
                return Optional.empty();
            }
            String name = path.substring(prefix.length(), end);
            return slashes || name.indexOf('/') < 0 ? Optional.of(name) : Optional.empty();
        }
    }

    private final String group;
    private final Map<String, Endpoint> literals;
    private final List<Pattern> patterns;
    private final UnaryOperator<Handler> wrapper;

    /**
     * @param group the group name that token rights refer to
     */
    public Routes(String group) {
        this(group, new ConcurrentHashMap<>(), new ArrayList<>(), UnaryOperator.identity());
    }

    private Routes(
            String group,
            Map<String, Endpoint> literals,
            List<Pattern> patterns,
            UnaryOperator<Handler> wrapper) {
        this.group = group;
        this.literals = literals;
        this.patterns = patterns;
        this.wrapper = wrapper;
    }

    public String group() {
        return group;
    }

    /** A view of this table that wraps each handler that is added through it. */
    public Routes wrapping(UnaryOperator<Handler> around) {
        return new Routes(group, literals, patterns, around);
    }

    /**
     * @param path such as {@code /v1/status} or {@code /v1/leases/{name}/check}; the first matching
     *     pattern wins
     */
    public Routes on(String method, String path, Access access, Handler handler) {
        return on(method, path, path, new Route(access, handler));
    }

    /**
     * @param label the route label in metrics
     */
    public Routes on(String method, String path, String label, Route route) {
        place(path, label.replace(REST, NAME))
                .methods()
                .put(method, new Route(route.access(), wrapper.apply(route.handler())));
        return this;
    }

    /** Adds a route for a literal path. */
    public Routes on(
            String method,
            String path,
            Access access,
            Function<Request, CompletionStage<Response>> answer) {
        return on(method, path, access, (request, none) -> answer.apply(request));
    }

    /** Every route, as its method and its path. */
    public Set<String> declared() {
        return Stream.concat(literals.values().stream(), patterns.stream().map(Pattern::place))
                .flatMap(p -> p.methods().keySet().stream().map(m -> m + " " + p.label()))
                .collect(Collectors.toSet());
    }

    private Endpoint place(String path, String label) {
        int name = path.indexOf('{');
        if (name < 0) {
            return literals.computeIfAbsent(
                    path, p -> new Endpoint(label, new ConcurrentHashMap<>()));
        }
        String prefix = path.substring(0, name);
        String suffix = path.substring(path.indexOf('}') + 1);
        for (Pattern known : patterns) {
            if (known.prefix().equals(prefix) && known.suffix().equals(suffix)) {
                return known.place();
            }
        }
        Endpoint place = new Endpoint(label, new LinkedHashMap<>());
        patterns.add(new Pattern(prefix, suffix, path.endsWith(REST), place));
        return place;
    }

    @Override
    public Optional<Found> at(String path) {
        Endpoint place = literals.get(path);
        if (place != null) return Optional.of(new Found(place, "", group));
        for (Pattern pattern : patterns) {
            Optional<String> name = pattern.nameIn(path);
            if (name.isPresent()) return Optional.of(new Found(pattern.place(), name.get(), group));
        }
        return Optional.empty();
    }
}
