package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.HostedPartitions;
import io.ringfence.api.internal.Internals;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.node.calls.EntitiesInspector;
import io.ringfence.internal.node.calls.PartitionsInspector;
import io.ringfence.internal.replica.group.LocalGroupHandle;
import io.ringfence.internal.replica.inspect.Inspector;
import io.ringfence.internal.replica.inspect.Listing;
import io.ringfence.internal.replica.inspect.Listing.Kind;
import io.ringfence.internal.replica.inspect.Page;
import io.ringfence.internal.replica.inspect.Timeline;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

    /** Reads the history of the entity that a listing names. */
    private final Source history;

    /** The kinds of entity; empty except at the address of a whole group of entities. */
    private final List<String> kinds;

    InspectorRoutes(OperatedGroup<?, ?> group) {
        this.group = group;
        this.kinds = List.of();
        this.source = InspectorRoutes::readOwn;
        // Without kinds, a request for an entity is refused before it is read.
        this.history = source;
    }

    /** The inspector must be on at this node too, because its server reveals the data. */
    public InspectorRoutes(
            HttpSettings settings,
            String name,
            OperatedGroup<?, ?> table,
            HostedPartitions<?, ?> hosted) {
        this.group = table;
        this.kinds = Internals.of(hosted).kindNames();
        EachPartition each = new EachPartition(name, hosted);
        this.source = (own, listing, request) -> readAll(each, listing, request, settings);
        this.history = (own, listing, request) -> readHistory(hosted, listing, request, settings);
    }

    private static CompletionStage<ObjectNode> readHistory(
            HostedPartitions<?, ?> hosted,
            Listing listing,
            Request request,
            HttpSettings settings) {
        String kind = EntityIds.kind(listing.name());
        String none =
                "this node has no history of the kind "
                        + kind
                        + ": give it a StateTable with withHistory";
        return Internals.of(hosted)
                .timeline(kind)
                .orElseThrow(() -> new Refusal(Problem.rejected(404, none)))
                .read(listing.name(), page(request, listing), Requests.timeout(request, settings));
    }

    private CompletionStage<ObjectNode> readAll(
            EachPartition each, Listing asked, Request request, HttpSettings settings) {
        int count = each.hosted().count();
        Optional<Integer> only = each.chosen(request);
        Duration within = Requests.timeout(request, settings);
        var all = new PartitionsInspector(each.group(), count, only, each.calls(), within);
        Optional<String> from = request.query("from");
        Page first = page(request, OptionalLong.empty());
        if (kinds.isEmpty()) return all.read(asked, first, from);
        Listing listing = asked.ofEntities(from);
        EntitiesInspector entities = new EntitiesInspector(all);
        return switch (listing.kind()) {
            case ENTITIES -> entities.keys(listing, first);
            case ENTITY -> {
                Optional<Timeline> timeline =
                        Internals.of(each.hosted()).timeline(EntityIds.kind(listing.name()));
                String table = timeline.map(Timeline::source).orElse(null);
                yield entities.entity(listing, page(request, listing))
                        .thenApply(entity -> entity.put("history", table));
            }
            case STATE -> entities.state(listing, page(request, listing));
            default -> all.read(listing, first, from);
        };
    }

    private static CompletionStage<ObjectNode> readOwn(
            Inspector own, Listing asked, Request request) {
        if (request.query("partition").isPresent()) throw EachPartition.notPartitioned();
        Listing listing = own.hasEntities() ? asked.ofEntities(request.query("from")) : asked;
        return own.read(listing, page(request, listing));
    }

    /** A page of one replica's list. A list of entities continues at an id, and not at a number. */
    private static Page page(Request request, Listing listing) {
        boolean numbered = listing.kind() != Kind.ENTITIES;
        return page(request, numbered ? Requests.number(request, "from") : OptionalLong.empty());
    }

    private static Page page(Request request, OptionalLong from) {
        String search = request.query("search").orElse("");
        return new Page(search, from, Requests.number(request, "limit", DEFAULT_LIMIT), 0);
    }

    public void addTo(Routes routes) {
        on(routes, "entries", Kind.ENTRIES);
        on(routes, "state", Kind.STATE);
        on(routes, "timers", Kind.TIMERS);
        on(routes, "entities", Kind.ENTITIES);
        on(routes, "entity", Kind.ENTITY);
        on(routes, "history", Kind.ENTITY, history);
        on(routes, "outboxes/" + Routes.NAME, Kind.OUTBOX);
        on(routes, "outboxes/" + Routes.NAME + "/dead-letters", Kind.DEAD_LETTERS);
    }

    private void on(Routes routes, String path, Kind kind) {
        on(routes, path, kind, source);
    }

    private void on(Routes routes, String path, Kind kind, Source from) {
        routes.on(
                "GET",
                "/v1/inspect/" + path,
                Access.INSPECT,
                (request, outbox) -> inspect(request, kind, outbox, from));
    }

    private CompletionStage<Response> inspect(
            Request request, Kind kind, String outbox, Source from) {
        Inspector own =
                LocalGroupHandle.of(group.handle())
                        .inspector()
                        .orElseThrow(() -> new Refusal(Problem.rejected(404, Inspector.OFF)));
        String name =
                switch (kind) {
                    case STATE -> request.query("path").orElse("");
                    case ENTITIES ->
                            kindOfEntity(own, request) + "/" + request.query("prefix").orElse("");
                    case ENTITY ->
                            Refusal.validated(
                                    () ->
                                            EntityIds.of(
                                                    kindOfEntity(own, request),
                                                    request.query("key").orElse("")));
                    default -> PercentEncoding.decode("outbox", outbox);
                };
        try {
            return Refusal.validated(() -> from.read(own, new Listing(kind, name), request))
                    .thenApply(InspectorRoutes::respond)
                    .exceptionally(failure -> problem(kind, failure.getCause()).response());
        } catch (RejectedExecutionException e) {
            throw new Refusal(
                    Problem.of(new Rejection.Overloaded(RETRY_MILLIS, e.getMessage(), false)));
        }
    }

    private String kindOfEntity(Inspector own, Request request) {
        if (kinds.isEmpty()) {
            throw Refusal.badRequest("only the address of a group of entities has entities");
        }
        return request.query("kind")
                .filter(kind -> kinds.contains(kind) || own.isRolledBack())
                .orElseThrow(
                        () ->
                                Refusal.badRequest(
                                        "the kind must be one of " + String.join(", ", kinds)));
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
        if (cause instanceof IllegalStateException || cause instanceof StateUnavailable) {
            return Problem.notServing(cause.getMessage());
        }
        throw new CompletionException(cause);
    }
}
