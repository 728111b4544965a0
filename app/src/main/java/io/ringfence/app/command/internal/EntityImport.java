package io.ringfence.app.command.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.command.support.ClientCommand;
import io.ringfence.app.command.support.CommandFailure;
import io.ringfence.app.command.support.Exit;
import io.ringfence.app.command.support.Json;
import io.ringfence.app.command.support.NodeCalls;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.Result;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;

/** {@code import KIND}: sends batches of lines, which a node parses and submits at its own pace. */
public final class EntityImport {
    private static final int BATCH_BYTES_MAX = 1 << 20;
    private static final int BATCH_LINES_MIN = 1_024;
    private static final int BAD_REQUEST = 400;

    private final ClientCommand command;
    private final EntityCalls calls;
    private final HttpRequest post;
    private final boolean replaces;

    /** The lines that were read, and are not done. */
    private final Deque<byte[]> waiting = new ArrayDeque<>();

    private long waitingBytes;

    /** Twice what the node took of the last batch, because the rest is sent again. */
    private int batchLines = BATCH_LINES_MIN;

    private long linesDone;
    private long imported;
    private long unchanged;

    public EntityImport(ClientCommand command, String kind, boolean replaces) {
        this.command = command;
        this.calls = new EntityCalls(command);
        this.replaces = replaces;
        this.post =
                EntityCalls.request(kind)
                        .query("replace=" + replaces)
                        .header("Content-Type", "application/x-ndjson")
                        .as("POST");
    }

    public int from(String file) {
        try (TextLines lines = new TextLines(file)) {
            // Even an empty file is sent, so that a wrong kind or token is reported.
            read(lines);
            do {
                send();
                read(lines);
            } while (!waiting.isEmpty());
        } catch (CommandFailure e) {
            if (linesDone == 0) throw e;
            throw new CommandFailure(
                    e.exit(),
                    "%s\nUp to line %d it has %s. The import can be repeated"
                            .formatted(e.getMessage(), linesDone, summary()));
        }
        return command.printResult(
                Json.object().put("imported", imported).put("unchanged", unchanged), summary());
    }

    private String summary() {
        String others =
                replaces ? ", and found %,d equal" : ", and kept %,d existing (see --replace)";
        return "imported "
                + EntityCalls.entities(imported)
                + (unchanged == 0 ? "" : others.formatted(unchanged));
    }

    private void read(TextLines lines) {
        while (waiting.size() < batchLines && waitingBytes < BATCH_BYTES_MAX) {
            byte[] line = lines.next();
            if (line == null) return;
            waiting.add(line);
            waitingBytes += line.length + 1;
        }
    }

    private void send() {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        waiting.stream()
                .limit(batchLines)
                .forEach(
                        line -> {
                            body.writeBytes(line);
                            body.write('\n');
                        });
        HttpRequest request = post.body(body.toByteArray());
        Result result = command.client().outcomeOf(request);
        JsonNode counts =
                Json.problem(result.response().map(HttpResponse::body).orElse(new byte[0]));
        advance(counts);
        if (result.kind() == Result.Kind.DONE && counts.has("lines")) return;
        if (calls.awaitRetry(result)) return;
        HttpResponse response = command.client().requireServed(request, result);
        if (!counts.has("lines")) {
            NodeCalls.requireSuccess(response);
            throw EntityCalls.noEntities();
        }
        throw new CommandFailure(
                response.status() == BAD_REQUEST ? Exit.USAGE : Exit.REJECTED,
                "line " + (linesDone + 1) + " cannot be imported: " + result.reason());
    }

    private void advance(JsonNode counts) {
        int lines = counts.path("lines").asInt();
        batchLines = Math.max(BATCH_LINES_MIN, 2 * lines);
        for (int i = 0; i < lines; i++) waitingBytes -= waiting.remove().length + 1;
        linesDone += lines;
        imported += counts.path("imported").asLong();
        unchanged += counts.path("unchanged").asLong();
        if (lines > 0) calls.progressed(imported + unchanged);
    }
}
