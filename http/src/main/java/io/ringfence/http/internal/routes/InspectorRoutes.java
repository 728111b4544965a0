package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.inspect.Inspector;
import io.ringfence.internal.inspect.Page;
import io.ringfence.protocol.Rejection;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * {@code /v1/inspect}: the entries, the state, the timers and the outboxes of this node's replica.
 */
record InspectorRoutes(OperatedGroup<?, ?> group) {
    private static final int DEFAULT_LIMIT = 50;
    private static final int WAITING_MAX = 8;
    private static final long RETRY_MILLIS = 200;

    /**
     * One thread for the whole process, so that inspections take one core and a few pages at most.
     */
    private static final ThreadPoolExecutor THREAD =
            new ThreadPoolExecutor(
                    1,
                    1,
                    10,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(WAITING_MAX),
                    new DaemonThreads("ringfence-inspector"));

    static {
        THREAD.allowCoreThreadTimeOut(true);
    }

    void addTo(Routes routes) {
        String outbox = "/v1/inspect/outboxes/" + Routes.NAME;
        routes.on(
                        "GET",
                        "/v1/inspect/entries",
                        Access.INSPECT,
                        request -> inspect(request, Inspector::entries))
                .on("GET", "/v1/inspect/state", Access.INSPECT, this::state)
                .on(
                        "GET",
                        "/v1/inspect/timers",
                        Access.INSPECT,
                        request -> inspect(request, Inspector::timers))
                .on(
                        "GET",
                        outbox,
                        Access.INSPECT,
                        (request, name) ->
                                inspect(
                                        request,
                                        (inspector, page) ->
                                                inspector.outbox(known(inspector, name), page)))
                .on(
                        "GET",
                        outbox + "/dead-letters",
                        Access.INSPECT,
                        (request, name) ->
                                inspect(
                                        request,
                                        (inspector, page) ->
                                                inspector.deadLetters(
                                                        known(inspector, name), page)));
    }

    private CompletionStage<Response> state(Request request) {
        String path = request.query("path").orElse("");
        return inspect(request, (inspector, page) -> inspector.state(path, page));
    }

    private static String known(Inspector inspector, String encoded) {
        String name = PercentEncoding.decode("outbox", encoded);
        if (inspector.hasOutbox(name)) return name;
        throw new Refusal(
                Problem.rejected(
                        404, "the group has no outbox of that name with events or a handler"));
    }

    private CompletionStage<Response> inspect(
            Request request, BiFunction<Inspector, Page, JsonNode> read) {
        String off =
                "the inspector is off, because it shows users' data: set ringfence.inspector = on";
        Inspector inspector =
                group.handle()
                        .inspector()
                        .orElseThrow(() -> new Refusal(Problem.rejected(404, off)));
        Page page =
                Refusal.validated(
                        () ->
                                new Page(
                                        request.query("search").orElse(""),
                                        Requests.number(request, "from"),
                                        Requests.number(request, "limit", DEFAULT_LIMIT)));
        try {
            return CompletableFuture.supplyAsync(
                    () -> respond(() -> read.apply(inspector, page)), THREAD);
        } catch (RejectedExecutionException e) {
            throw new Refusal(
                    Problem.of(
                            new Rejection.Overloaded(
                                    RETRY_MILLIS, "too many inspections are waiting", false)));
        }
    }

    private static Response respond(Supplier<JsonNode> read) {
        try {
            return Json.response(200, Refusal.validated(read))
                    .with("Cache-Control", "no-store")
                    .with("X-Content-Type-Options", "nosniff");
        } catch (Refusal e) {
            return e.problem().response();
        } catch (IllegalStateException e) {
            return Problem.notServing(e.getMessage()).response();
        }
    }
}
