package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.HostedPartitions;
import io.ringfence.http.HttpSettings;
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
import io.ringfence.internal.inspect.Listing;
import io.ringfence.internal.inspect.Listing.Kind;
import io.ringfence.internal.inspect.Page;
import io.ringfence.internal.partition.PartitionsInspector;
import io.ringfence.protocol.Rejection;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;

/**
 * {@code /v1/inspect}: the entries, the state, the timers and the outboxes of this node's replica,
 * or of all partitions.
 */
public final class InspectorRoutes {
    private static final int DEFAULT_LIMIT = 50;
    private static final long RETRY_MILLIS = 200;

    private interface Source {
        /**
         * @param own the inspector of this node's replica
         */
        CompletionStage<ObjectNode> read(Inspector own, Listing listing, Request request);
    }

    private final OperatedGroup<?, ?> group;
    private final Source source;

    InspectorRoutes(OperatedGroup<?, ?> group) {
        this.group = group;
        this.source = InspectorRoutes::readOwn;
    }

    /** The inspector must be on at this node too, because its server reveals the data. */
    public InspectorRoutes(
            HttpSettings settings,
            String name,
            OperatedGroup<?, ?> table,
            HostedPartitions<?, ?> hosted) {
        this.group = table;
        EachPartition each = new EachPartition(name, hosted);
        this.source =
                (own, listing, request) ->
                        new PartitionsInspector(
                                        name,
                                        hosted.count(),
                                        each.chosen(request),
                                        each.current().calls())
                                .read(
                                        listing,
                                        page(request, OptionalLong.empty()),
                                        request.query("from"),
                                        Requests.timeout(request, settings));
    }

    private static CompletionStage<ObjectNode> readOwn(
            Inspector own, Listing listing, Request request) {
        if (request.query("partition").isPresent()) throw EachPartition.notPartitioned();
        return own.read(listing, page(request, Requests.number(request, "from")));
    }

    private static Page page(Request request, OptionalLong from) {
        String search = request.query("search").orElse("");
        return new Page(search, from, Requests.number(request, "limit", DEFAULT_LIMIT), 0);
    }

    public void addTo(Routes routes) {
        on(routes, "entries", Kind.ENTRIES);
        on(routes, "state", Kind.STATE);
        on(routes, "timers", Kind.TIMERS);
        on(routes, "outboxes/" + Routes.NAME, Kind.OUTBOX);
        on(routes, "outboxes/" + Routes.NAME + "/dead-letters", Kind.DEAD_LETTERS);
    }

    private void on(Routes routes, String path, Kind kind) {
        routes.on(
                "GET",
                "/v1/inspect/" + path,
                Access.INSPECT,
                (request, outbox) -> inspect(request, kind, outbox));
    }

    private CompletionStage<Response> inspect(Request request, Kind kind, String outbox) {
        Inspector own =
                group.handle()
                        .inspector()
                        .orElseThrow(() -> new Refusal(Problem.rejected(404, Inspector.OFF)));
        String name =
                kind == Kind.STATE
                        ? request.query("path").orElse("")
                        : PercentEncoding.decode("outbox", outbox);
        try {
            return Refusal.validated(() -> source.read(own, new Listing(kind, name), request))
                    .thenApply(InspectorRoutes::respond)
                    .exceptionally(failure -> problem(kind, failure.getCause()).response());
        } catch (RejectedExecutionException e) {
            throw new Refusal(
                    Problem.of(new Rejection.Overloaded(RETRY_MILLIS, e.getMessage(), false)));
        }
    }

    private static Response respond(ObjectNode page) {
        return Json.response(200, page)
                .with("Cache-Control", "no-store")
                .with("X-Content-Type-Options", "nosniff");
    }

    private static Problem problem(Kind kind, Throwable cause) {
        if (cause instanceof Listing.Missing && kind != Kind.STATE) {
            return Problem.rejected(404, cause.getMessage());
        }
        if (cause instanceof IllegalArgumentException) {
            return Problem.badRequest(cause.getMessage());
        }
        if (cause instanceof IllegalStateException) return Problem.notServing(cause.getMessage());
        throw new CompletionException(cause);
    }
}
