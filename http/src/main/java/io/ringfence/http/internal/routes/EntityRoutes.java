package io.ringfence.http.internal.routes;

import io.ringfence.HostedPartitions;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.entity.internal.EntityQuery.Scan.Form;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Page;
import io.ringfence.entity.internal.GivenState;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.client.Importer;
import io.ringfence.entity.internal.client.MergedPages;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.replica.entity.LineDigest;
import io.ringfence.protocol.Rejection;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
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
    private final Executor importThread = Importer.newThread();

    @SuppressWarnings("unchecked") // only a group of entities gets the routes, and has these types
    public EntityRoutes(HttpSettings settings, HostedPartitions<?, ?> hosted) {
        this.settings = settings;
        this.hosted = hosted;
        this.group = (PartitionedClient<Object, EntityReply>) hosted;
        this.importer = new Importer(group, hosted.count());
    }

    public void addTo(Routes routes) {
        if (Internals.of(hosted).kindNames().isEmpty()) return;
        routes.on("GET", "/v1/entities", Access.INSPECT, request -> kinds())
                .on("GET", KIND, Access.EXPORT, this::export)
                .on("POST", KIND, Access.ADMIN, this::importLines)
                .on("PUT", KIND, Access.ADMIN, this::replace)
                .on("DELETE", KIND, Access.ADMIN, this::delete);
    }

    private CompletionStage<Response> kinds() {
        Map<String, Integer> revisions = new TreeMap<>();
        Internals.of(hosted)
                .kindNames()
                .forEach(name -> revisions.put(name, kind(name).states().last()));
        return CompletableFuture.completedFuture(
                Json.response(
                        200,
                        JsonObject.with("kinds", Internals.of(hosted).kindNames())
                                .and("revisions", revisions)));
    }

    /**
     * A name such as {@code order@2} has the revision of the states that name none. It is in the
     * path, because earlier builds ignore an unknown parameter.
     */
    private record Target(String kind, int revision) {
        static Target of(String name) {
            String[] parts = name.split("@|%40", 2);
            if (parts.length == 1) return new Target(name, GivenState.UNNAMED);
            return new Target(parts[0], Refusal.validated(() -> ImportFields.revision(parts[1])));
        }
    }

    private Kind<?, ?, ?, ?> kind(String name) {
        return Internals.of(hosted)
                .kind(name)
                .orElseThrow(
                        () ->
                                Refusal.badRequest(
                                        "the kind must be one of "
                                                + String.join(
                                                        ", ", Internals.of(hosted).kindNames())));
    }

    private static boolean flag(Request request, String name) {
        String value = request.query(name).orElse("false");
        if (value.equals("true") || value.equals("false")) return value.equals("true");
        throw Refusal.badRequest(name + " must be true or false");
    }

    private CompletionStage<Response> export(Request request, String kind) {
        Form form = flag(request, "keys") ? Form.KEYS : Form.EXPORT;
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

    private CompletionStage<Response> replace(Request request, String name) {
        Target target = Target.of(name);
        String id = id(request, target.kind());
        String digest = digest(request);
        return request.body(BODY, Requests.timeout(request, settings))
                .thenApply(
                        body -> new GivenState(state(body.toByteArray()), target.revision(), false))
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
        if (digest.isEmpty()) return "";
        String form = "the 16 characters that ringfence inspect entity shows, or that of an export";
        return LineDigest.parse(digest.get())
                .orElseThrow(() -> Refusal.badRequest("the digest must be " + form))
                .state();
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
                                                done.result() == EntityReply.Repaired.CHANGED)
                                        .and("epoch", done.at().epoch().value())
                                        .and("index", done.at().index().value())));
    }

    private static Map<String, String> metadata(Request request) {
        return Map.of(OPERATOR, request.caller().accountName());
    }

    /** The bytes of its entries limit the rate of an import, so they have no unread metadata. */
    private boolean showsEntries() {
        return Internals.of(hosted).tables().stream().anyMatch(table -> table.history().isPresent())
                || Internals.of(hosted)
                        .current()
                        .map(node -> node.host().table().shared().settings().groups().inspector())
                        .orElse(true);
    }

    private CompletionStage<Response> importLines(Request request, String name) {
        Target target = Target.of(name);
        boolean forces = flag(request, "force");
        boolean replaces = flag(request, "replace") || forces;
        var options =
                new ImportFields.Options(kind(target.kind()), target.revision(), replaces, forces);
        Deadline deadline = Deadline.after(Requests.timeout(request, settings));
        Map<String, String> metadata = showsEntries() ? metadata(request) : Map.of();
        request.caller()
                .audit(
                        (replaces ? "imports and replaces" : "imports")
                                + " entities of the kind "
                                + target.kind()
                                + (forces ? " regardless of their digests" : ""));
        return request.body(BODY, deadline.left())
                .thenApply(body -> new ImportLines(options, body.toByteArray()))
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

    /**
     * A problem has the counts too, and concerns the line after those that are done. Skipped lines
     * come before any other problem, so that no sender retries without a look at them.
     */
    private static Response imported(ImportLines lines, Importer.Result result) {
        JsonObject counts =
                JsonObject.with("lines", lines.linesDone(result.done()))
                        .and("imported", result.changed())
                        .and(
                                "unchanged",
                                result.done() - result.changed() - result.skipped().size());
        Optional<Problem> problem =
                skipped(lines, result.skipped())
                        .or(() -> result.failure().map(Problem::of))
                        .or(() -> lines.problemAfter(result.done()).map(Problem::badRequest));
        if (problem.isEmpty()) return Json.response(200, counts);
        Problem counted = problem.get();
        for (var count : counts.entrySet()) {
            counted = counted.with(count.getKey(), count.getValue());
        }
        return counted.response();
    }

    private static Optional<Problem> skipped(ImportLines lines, List<Importer.Skipped> skipped) {
        if (skipped.isEmpty()) return Optional.empty();
        List<JsonObject> items =
                skipped.stream()
                        .map(
                                each ->
                                        JsonObject.with("line", lines.linesDone(each.before()) + 1)
                                                .and("key", EntityIds.key(each.id()))
                                                .and("exists", each.exists()))
                        .toList();
        String detail =
                ("%d of the lines so far are skipped, because their entities have changed or gone"
                                + " since the export. The first is that of %s")
                        .formatted(skipped.size(), Json.text(skipped.get(0).id()));
        return Optional.of(Problem.rejected(409, detail).with("skipped", items));
    }
}
