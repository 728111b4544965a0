package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.Deadline;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.Result;
import java.time.Duration;

/** The requests of one export or import, which outlast overload and failovers, and its progress. */
public final class EntityCalls {
    private static final String PATH = "/v1/entities";
    private static final int UNAUTHORIZED = 401;

    /** How long the work may make no progress, as during the snapshot of a large state. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);
    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(2);

    private final ClientCommand command;
    private Deadline stalled = Deadline.in(STALL_TIMEOUT);
    private Deadline nextReport = Deadline.in(PROGRESS_EVERY);
    private String reported = "";

    EntityCalls(ClientCommand command) {
        this.command = command;
    }

    /** False also for a proxy that hides the route. */
    public static boolean hasEntities(NodeCalls client) {
        JsonNode body = kinds(client);
        // The request that follows names the right that it needs.
        return body.has("kinds") || body.has("missingRight");
    }

    /** An earlier release would take a state of any revision for one of its last. */
    static void requireRevisions(NodeCalls client) {
        JsonNode body = kinds(client);
        if (body.has("kinds") && !body.has("revisions")) throw earlierRelease();
    }

    static CommandFailure earlierRelease() {
        return new CommandFailure(
                Exit.REJECTED,
                "the node runs an earlier release of Ringfence, whose exports and imports have no"
                        + " revisions, digests or timers: upgrade all nodes first");
    }

    private static JsonNode kinds(NodeCalls client) {
        HttpRequest request = client.request(PATH);
        Result result = client.outcomeOf(request);
        HttpResponse response =
                result.response().orElseGet(() -> client.requireServed(request, result));
        if (response.status() == UNAUTHORIZED) NodeCalls.requireSuccess(response);
        return Json.problem(response.body());
    }

    /** For a command that only a group of entities can run. */
    public static CommandFailure noEntities() {
        return new CommandFailure(
                Exit.REJECTED, "the group at this URL has no entities: add /groups/NAME to --url");
    }

    static HttpRequest request(String kind) {
        return HttpRequest.get(PATH + "/" + NodeCalls.escaped(kind));
    }

    /** The revision is that of the states which name none, or null. */
    static HttpRequest request(String kind, Integer revision) {
        if (revision == null) return request(kind);
        if (revision < 1) throw new CommandFailure(Exit.USAGE, "--revision must be at least 1");
        return request(kind + "@" + revision);
    }

    static String entities(long count) {
        return "%,d %s".formatted(count, count == 1 ? "entity" : "entities");
    }

    /** Whether the caller should repeat the request, after the pause that this call has made. */
    boolean awaitRetry(Result result) {
        if (!result.isUnserved() && result.kind() != Result.Kind.OVERLOADED) return false;
        if (!stalled.sleep(RETRY_PAUSE) || stalled.isOver()) return false;
        report("retrying: " + Table.plain(result.reason()));
        return true;
    }

    void progressed(long entities) {
        stalled = Deadline.in(STALL_TIMEOUT);
        report(entities(entities) + " so far");
    }

    private void report(String line) {
        if (!nextReport.isOver() || line.equals(reported)) return;
        nextReport = Deadline.in(PROGRESS_EVERY);
        reported = line;
        command.console.err().println(line);
    }
}
