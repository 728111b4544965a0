package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.api.internal.codec.JsonSource;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.JsonFile;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.Result;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** {@code import KIND}: sends batches of lines, which a node parses and submits at its own pace. */
public final class EntityImport {
    /** Leaves room in a request for one more line of any size. */
    private static final int BATCH_BYTES_MAX = (2 << 20) - JsonSource.BYTES_MAX;

    private static final int BATCH_LINES_MIN = 1_024;
    private static final int BAD_REQUEST = 400;

    /** The options that only an import of entities has. */
    public static final class Options {
        @Option(
                names = "--replace",
                description =
                        "Also replace existing entities. An exported line is skipped if its entity"
                                + " has changed or gone since.")
        private boolean replace;

        @Option(
                names = "--force",
                description = "Like --replace, but also undo the writes and deletions since then.")
        private boolean force;

        @Option(
                names = "--revision",
                paramLabel = "N",
                description =
                        "The revision of lines without one. A kind with a migration needs it.")
        private Integer revision;

        @Option(
                names = "--skipped",
                paramLabel = "FILE",
                description = "Save the skipped lines in this new file.")
        private String skipped;

        public boolean isAnyGiven() {
            return replace || force || revision != null || skipped != null;
        }
    }

    private final ClientCommand command;
    private final EntityCalls calls;
    private final HttpRequest post;
    private final boolean replaces;
    private final String skippedFile;

    /** The lines that were read, and are not done. */
    private final Deque<JsonFile.Value> waiting = new ArrayDeque<>();

    private long waitingBytes;

    /** Twice what the node took of the last batch, because the rest is sent again. */
    private int batchLines = BATCH_LINES_MIN;

    /** Ends the import when the lines before it are done. */
    private JsonFile.Malformed malformed;

    private JsonFile.Value lastDone;
    private SkippedLines skipped;
    private long imported;
    private long unchanged;

    public EntityImport(ClientCommand command, String kind, Options options) {
        this.command = command;
        this.calls = new EntityCalls(command);
        this.replaces = options.replace || options.force;
        this.skippedFile = options.skipped;
        this.post =
                EntityCalls.request(kind, options.revision)
                        .query("replace=" + replaces)
                        .query("force=" + options.force)
                        .header("Content-Type", "application/x-ndjson")
                        .as("POST");
    }

    public int from(String file) {
        EntityCalls.requireRevisions(command.client());
        try (JsonFile lines = new JsonFile(file);
                SkippedLines own = new SkippedLines(command.console.err(), skippedFile)) {
            skipped = own;
            // Even an empty file is sent, so that a wrong kind or token is reported.
            read(lines);
            do {
                send();
                read(lines);
            } while (!waiting.isEmpty());
            if (malformed != null) {
                throw refused(Exit.USAGE, malformed.place(), malformed.getMessage());
            }
        } catch (CommandFailure e) {
            if (lastDone == null) throw e;
            throw new CommandFailure(
                    e.exit(),
                    "%s\nUp to %s it has %s. The import can be repeated"
                            .formatted(e.getMessage(), lastDone.place(), summary()));
        }
        command.printResult(
                Json.object()
                        .put("imported", imported)
                        .put("unchanged", unchanged)
                        .put("skipped", skipped.count()),
                summary());
        if (skipped.count() == 0) return Exit.OK;
        throw new CommandFailure(Exit.REJECTED, skipped.advice());
    }

    private String summary() {
        String others =
                (skipped.count() == 0 ? ", and " : ", ")
                        + (replaces ? "found %,d equal" : "kept %,d existing (see --replace)");
        return "imported "
                + EntityCalls.entities(imported)
                + (unchanged == 0 ? "" : others.formatted(unchanged))
                + skipped.summary();
    }

    private void read(JsonFile lines) {
        try {
            while (malformed == null
                    && waiting.size() < batchLines
                    && waitingBytes < BATCH_BYTES_MAX) {
                JsonFile.Value line = lines.nextItem();
                if (line == null) return;
                waiting.add(line);
                waitingBytes += line.json().length + 1;
            }
        } catch (JsonFile.Malformed e) {
            malformed = e;
        }
    }

    private void send() {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        waiting.stream()
                .limit(batchLines)
                .forEach(
                        line -> {
                            body.writeBytes(line.json());
                            body.write('\n');
                        });
        HttpRequest request = post.body(body.toByteArray());
        Result result = command.client().outcomeOf(request);
        JsonNode counts =
                Json.problem(result.response().map(HttpResponse::body).orElse(new byte[0]));
        advance(counts);
        if (result.kind() == Result.Kind.DONE && counts.has("lines")) return;
        // Any other problem of the batch returns with its line.
        if (counts.has("skipped") || calls.awaitRetry(result)) return;
        HttpResponse response = command.client().requireServed(request, result);
        if (!counts.has("lines")) {
            NodeCalls.requireSuccess(response);
            throw EntityCalls.noEntities();
        }
        throw refused(
                response.status() == BAD_REQUEST ? Exit.USAGE : Exit.REJECTED,
                waiting.element().place(),
                result.reason());
    }

    private static CommandFailure refused(int exit, String place, String why) {
        return new CommandFailure(exit, place + " cannot be imported: " + why);
    }

    private void advance(JsonNode counts) {
        int lines = counts.path("lines").asInt();
        batchLines = Math.max(BATCH_LINES_MIN, 2 * lines);
        Map<Integer, JsonNode> reasons = new HashMap<>();
        counts.path("skipped").forEach(each -> reasons.put(each.path("line").asInt(), each));
        for (int line = 1; line <= lines; line++) {
            lastDone = waiting.remove();
            if (reasons.containsKey(line)) skipped.add(lastDone, reasons.get(line));
            waitingBytes -= lastDone.json().length + 1;
        }
        imported += counts.path("imported").asLong();
        unchanged += counts.path("unchanged").asLong();
        if (lines > 0) calls.progressed(imported + unchanged);
    }
}
