package io.ringfence.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.internal.client.ChangeStream;
import io.ringfence.internal.client.Deadline;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.JsonTrees;
import io.ringfence.internal.client.NodeHttp;
import io.ringfence.internal.client.Nodes;
import io.ringfence.internal.client.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The changes of the keys that start with a prefix: each once, and in the order of the log. If a
 * node fails, the watch resumes at another node. Only one thread may read a watch, but any thread
 * may close it.
 */
public final class Watch implements AutoCloseable {
    private static final Rejection CLOSED = new Rejection.BadRequest("the watch is closed");

    private final ChangeStream changes;
    private final Consumer<Object> onClose;

    Watch(NodeHttp http, Nodes nodes, String prefix, long from, Consumer<Object> onClose) {
        this.changes =
                new ChangeStream(
                        http,
                        nodes,
                        HttpRequest.get("/v1/watch?prefix=" + Utf8.escaped(prefix)),
                        OptionalLong.of(from),
                        (node, reason, problem) -> {});
        this.onClose = onClose;
    }

    /**
     * Waits for the changes of the next command. The list is empty after the timeout, also if no
     * node was reachable; call this method again then. Connecting to a node, or pinging it, can
     * take up to one more second.
     *
     * <p>{@code Rejected(ChangesGone)}: the changes are no longer kept, so list again and watch
     * from there. {@code Unknown}: the thread was interrupted, and keeps its interrupt status.
     */
    public Outcome<List<Change>> next(Duration within) {
        try {
            List<String> next = changes.next(Deadline.in(within).left());
            if (next.isEmpty() && changes.isClosed()) return new Outcome.Rejected<>(CLOSED);
            return new Outcome.Done<>(next.stream().map(Watch::change).toList());
        } catch (ChangeStream.Rejected e) {
            return Response.outcome(Result.of(e.response())).map(none -> List.of());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Outcome.Unknown<>("the thread was interrupted");
        }
    }

    private static Change change(String data) {
        try {
            JsonNode json = JsonTrees.read(data.getBytes(StandardCharsets.UTF_8));
            String key = json.path("key").asText();
            Optional<KeyValue> value =
                    json.path("change").asText().equals("put")
                            ? Optional.of(Registry.keyValue(key, json))
                            : Optional.empty();
            return new Change(key, value, Response.entryId(json));
        } catch (IOException e) {
            throw new UncheckedIOException("invalid change event: " + data, e);
        }
    }

    /** Returns the index at which a new watch would resume, for example after a restart. */
    public long position() {
        return changes.position().orElseThrow();
    }

    /** Closes the connection. A thread in {@link #next} returns at once. */
    @Override
    public void close() {
        changes.close();
        onClose.accept(this);
    }
}
