package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Site.Found;
import io.ringfence.http.internal.server.Site.Route;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes a request and passes it to its route. Called on the server's thread. */
public record Dispatcher(Guard guard, BrowserGuard browsers) {
    static final Logger AUDIT = LoggerFactory.getLogger("io.ringfence.http.Audit");

    /** The path as the client wrote it, from {@code /v1/} on. */
    private static final String PATH = "Ringfence-Path";

    /**
     * Where a request came from.
     *
     * @param address of the client, or of its proxy
     * @param plainLoopback whether it arrived on loopback, and without TLS
     */
    record Source(String address, boolean plainLoopback) {}

    /** Never fails: an error is a response too. */
    CompletionStage<Response> answer(Request request, Optional<Found> found, Source source) {
        try {
            admit(request, found, source);
            checkPath(request);
            if (found.isPresent()) return routed(request, found.get(), source);
            return done(Problem.rejected(404, "there is nothing at " + request.path()).response());
        } catch (RuntimeException e) {
            return done(Failures.response(e));
        }
    }

    private void admit(Request request, Optional<Found> found, Source source) {
        boolean open =
                found.isPresent()
                        && found.get().endpoint().methods().values().stream()
                                .allMatch(route -> route.access().isOpen());
        Caller caller = guard.caller(request, found.map(Found::group).orElse(""), open);
        if (!open && !caller.hasToken()) browsers.check(request, source.plainLoopback());
        request.admit(caller);
    }

    /** A proxy that removes a prefix may also merge slashes, or resolve dots, in a key. */
    private static void checkPath(Request request) {
        Optional<String> written = request.header(PATH);
        if (written.isEmpty()) return;
        String arrived = PercentEncoding.decode("path", GroupPaths.withinGroup(request.path()));
        if (arrived.equals(PercentEncoding.decode("path", written.get()))) return;
        throw Refusal.badRequest(
                "a proxy changed the path %s into %s: configure it to pass paths unchanged"
                        .formatted(written.get(), request.path()));
    }

    private static CompletionStage<Response> routed(Request request, Found found, Source source) {
        Map<String, Route> methods = found.endpoint().methods();
        Route route = methods.get(request.method().equals("HEAD") ? "GET" : request.method());
        if (route == null) {
            String known = methods.keySet().stream().sorted().collect(Collectors.joining(", "));
            String sentence =
                    "the method " + request.method() + " is not allowed here; use " + known;
            return done(Problem.rejected(405, sentence).response().with("Allow", known));
        }
        if (!route.access().isAudited()) return run(route, request, found);
        String action =
                "%s at %s: %s %s in the group %s"
                        .formatted(
                                request.caller().name(),
                                source.address(),
                                request.method(),
                                found.endpoint().label(),
                                found.group());
        AUDIT.info("operator request by {}", action);
        return run(route, request, found)
                .whenComplete(
                        (response, none) ->
                                AUDIT.info("status {} for {}", response.status(), action));
    }

    private static CompletionStage<Response> run(Route route, Request request, Found found) {
        CompletionStage<Response> response = handle(route, request, found);
        if (request.caller().seesData()) return response;
        boolean isStatus = route.access().equals(Access.STATUS);
        return response.thenApply(own -> isStatus || own.status() == 503 ? Redaction.of(own) : own)
                .exceptionally(Failures::response);
    }

    private static CompletionStage<Response> handle(Route route, Request request, Found found) {
        try {
            route.access().check().accept(request, found.name());
            return route.handler().handle(request, found.name()).exceptionally(Failures::response);
        } catch (RuntimeException e) {
            return done(Failures.response(e));
        }
    }

    private static CompletionStage<Response> done(Response response) {
        return CompletableFuture.completedFuture(response);
    }
}
