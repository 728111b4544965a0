package io.ringfence.http.internal.routes;

import io.ringfence.HostedPartitions;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.entity.internal.EntityQuery.Scan.Form;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Page;
import io.ringfence.entity.internal.Importer;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.client.MergedPages;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.http.HttpSettings;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.protocol.Rejection;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** {@code /v1/entities}: exports, imports, replaces and deletes the entities of a kind. */
public final class EntityRoutes {
    private static final String KIND = "/v1/entities/" + Routes.NAME;
    private static final Body.Limit BODY = Body.Limit.of("a request to change entities", 2 << 20);
    private static final int DEFAULT_LIMIT = 1_000;

    /** The key in an entry's metadata whose value is the name of the token. */
    private static final String OPERATOR = "by";

    private static final int BATCHES_MAX = 3;
    private static final long RETRY_MILLIS = 200;

    private final HttpSettings settings;
    private final HostedPartitions<?, ?> hosted;
    private final PartitionedClient<Object, EntityReply> group;
    private final Importer importer;
    private final Semaphore batches = new Semaphore(BATCHES_MAX);

    /** Imports take turns, so that two of them load the group no more than one. */
    private final Executor importThread =
            new ThreadPoolExecutor(
                    0,
                    1,
                    10,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new DaemonThreads("ringfence-import"));

    @SuppressWarnings("unchecked") // only a group of entities gets the routes, and has these types
    public EntityRoutes(HttpSettings settings, HostedPartitions<?, ?> hosted) {
        this.settings = settings;
        this.hosted = hosted;
        this.group = (PartitionedClient<Object, EntityReply>) hosted;
        this.importer = new Importer(group, hosted.count());
    }

    public void addTo(Routes routes) {
        if (hosted.kindNames().isEmpty()) return;
        routes.on("GET", "/v1/entities", Access.INSPECT, request -> kinds())
                .on("GET", KIND, Access.EXPORT, this::export)
                .on("POST", KIND, Access.ADMIN, this::importLines)
                .on("PUT", KIND, Access.ADMIN, this::replace)
                .on("DELETE", KIND, Access.ADMIN, this::delete);
    }

    private CompletionStage<Response> kinds() {
        return CompletableFuture.completedFuture(
                Json.response(200, JsonObject.with("kinds", hosted.kindNames())));
    }

    private Kind<?, ?, ?, ?> kind(String name) {
        return hosted.kind(name)
                .orElseThrow(
                        () ->
                                Refusal.badRequest(
                                        "the kind must be one of "
                                                + String.join(", ", hosted.kindNames())));
    }

    private static boolean flag(Request request, String name) {
        String value = request.query(name).orElse("false");
        if (value.equals("true") || value.equals("false")) return value.equals("true");
        throw Refusal.badRequest(name + " must be true or false");
    }

    private CompletionStage<Response> export(Request request, String kind) {
        Form form = flag(request, "keys") ? Form.KEYS : Form.LINES;
        return Outcomes.toResponse(
                new MergedPages(kind(kind).name(), group, () -> false)
                        .read(
                                request.query("prefix").orElse(""),
                                request.query("after").orElse(""),
                                Requests.number(request, "limit", DEFAULT_LIMIT),
                                form,
                                Deadline.after(Requests.timeout(request, settings))),
                done ->
                        (form == Form.KEYS ? keys(done.result()) : lines(done.result()))
                                .with("Cache-Control", "no-store")
                                .with("X-Content-Type-Options", "nosniff"));
    }

    private static Response keys(Page page) {
        return Json.response(
                200, JsonObject.with("keys", page.items().stream().map(Page.Item::key).toList()));
    }

    private static Response lines(Page page) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Page.Item item : page.items()) {
            lines.writeBytes(item.value());
            lines.write('\n');
        }
        return Response.of(200, "application/x-ndjson", lines.toByteArray());
    }

    private CompletionStage<Response> replace(Request request, String kind) {
        String id = id(request, kind);
        String digest = digest(request);
        return request.body(BODY, Requests.timeout(request, settings))
                .thenApply(body -> state(body.toByteArray()))
                .thenCompose(
                        state ->
                                submit(request, "replaces", new Repair.Replace(id, state, digest)));
    }

    private static String state(byte[] body) {
        try {
            return ImportLines.checked(ImportLines.text(body));
        } catch (IllegalArgumentException e) {
            throw Refusal.badRequest("the state cannot be read: " + e.getMessage());
        }
    }

    private CompletionStage<Response> delete(Request request, String kind) {
        return submit(request, "deletes", new Repair.Delete(id(request, kind), digest(request)));
    }

    private String id(Request request, String kind) {
        return Refusal.validated(
                () -> EntityIds.of(kind(kind).name(), request.query("key").orElse("")));
    }

    /** An empty parameter, as from a script's unset variable, must not remove the guard. */
    private static String digest(Request request) {
        Optional<String> digest = request.query("digest");
        if (digest.isEmpty() || digest.get().matches("[0-9a-f]{16}")) return digest.orElse("");
        throw Refusal.badRequest(
                "the digest must be the 16 characters that ringfence inspect entity shows");
    }

    private CompletionStage<Response> submit(Request request, String verb, Repair repair) {
        request.caller().audit(verb + " the entity " + Json.text(repair.id()));
        return Outcomes.toResponse(
                group.submit(repair, metadata(request), Requests.timeout(request, settings)),
                done ->
                        Json.response(
                                200,
                                JsonObject.with("entity", repair.id())
                                        .and(
                                                "changed",
                                                ((EntityReply.Repaired) done.result()).changed())
                                        .and("epoch", done.at().epoch().value())
                                        .and("index", done.at().index().value())));
    }

    private static Map<String, String> metadata(Request request) {
        return Map.of(OPERATOR, request.caller().accountName());
    }

    /** The bytes of its entries limit the rate of an import, so they have no unread metadata. */
    private boolean showsEntries() {
        return hosted.tables().stream().anyMatch(table -> table.history().isPresent())
                || hosted.current()
                        .map(node -> node.host().table().shared().groupSettings().inspector())
                        .orElse(true);
    }

    private CompletionStage<Response> importLines(Request request, String name) {
        Kind<?, ?, ?, ?> kind = kind(name);
        boolean replaces = flag(request, "replace");
        Deadline deadline = Deadline.after(Requests.timeout(request, settings));
        Map<String, String> metadata = showsEntries() ? metadata(request) : Map.of();
        request.caller()
                .audit(
                        (replaces ? "imports and replaces" : "imports")
                                + " entities of the kind "
                                + name);
        return request.body(BODY, deadline.left())
                .thenApply(body -> new ImportLines(kind, replaces, body.toByteArray()))
                .thenCompose(
                        lines ->
                                inTurn(
                                        () ->
                                                imported(
                                                        lines,
                                                        importer.submit(
                                                                lines, metadata, deadline))));
    }

    private CompletionStage<Response> inTurn(Supplier<Response> batch) {
        if (!batches.tryAcquire()) {
            throw new Refusal(
                    Problem.of(
                            new Rejection.Overloaded(
                                    RETRY_MILLIS, "too many imports are running", false)));
        }
        return CompletableFuture.supplyAsync(batch, importThread)
                .whenComplete((response, failure) -> batches.release());
    }

    /** A problem has the counts too, and concerns the line after those that are done. */
    private static Response imported(ImportLines lines, Importer.Result result) {
        JsonObject counts =
                JsonObject.with("lines", lines.linesDone(result.done()))
                        .and("imported", result.changed())
                        .and("unchanged", result.done() - result.changed());
        Optional<Problem> problem =
                result.failure()
                        .map(Problem::of)
                        .or(() -> lines.problemAfter(result.done()).map(Problem::badRequest));
        if (problem.isEmpty()) return Json.response(200, counts);
        Problem counted = problem.get();
        for (var count : counts.entrySet()) {
            counted = counted.with(count.getKey(), count.getValue());
        }
        return counted.response();
    }
}
