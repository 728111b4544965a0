package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.internal.client.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Writes and deletes many keys, with one transaction per batch. */
final class KeyWriter implements AutoCloseable {
    private static final int BATCH_KEYS = 100;

    /** Well below a group's limit for one command. */
    private static final int BATCH_BYTES = 64 << 10;

    private final NodeCalls client;
    private final NodeCalls.Writes writes;
    private final Map<String, byte[]> batch = new LinkedHashMap<>();
    private int batchBytes;
    private long added;
    private long written;

    KeyWriter(NodeCalls client) {
        this.client = client;
        this.writes = client.writes();
    }

    /**
     * Adds a key to the batch, and writes the batch if it is full. The last value of a key wins.
     *
     * @throws CommandFailure when one of the keys cannot be written
     */
    void put(String key, byte[] value) {
        batch.put(key, value);
        batchBytes += value.length;
        added++;
        if (batch.size() == BATCH_KEYS || batchBytes >= BATCH_BYTES) flush();
    }

    /** Writes the current batch. */
    void flush() {
        if (batch.isEmpty()) return;
        ObjectNode all = Json.object();
        ArrayNode puts = all.putArray("then");
        batch.forEach((key, value) -> puts.addObject().put("put", key).put("valueBase64", value));
        if (tryTransaction(all).isEmpty()) {
            batch.forEach(
                    (key, value) ->
                            NodeCalls.requireSuccess(writes.sendUnchecked(client.put(key, value))));
        }
        batch.clear();
        batchBytes = 0;
        written = added;
    }

    /** The number of keys that are known to be written. */
    long written() {
        return written;
    }

    /** Deletes all keys with a prefix, and counts those that existed in {@code deleted}. */
    static void deleteAll(NodeCalls client, String prefix, AtomicLong deleted) {
        try (KeyWriter writer = new KeyWriter(client)) {
            KeyCommands.forPages(
                    client,
                    prefix,
                    "",
                    keys -> {
                        deleted.addAndGet(writer.delete(keys));
                        return false;
                    });
        }
    }

    private long delete(List<String> keys) {
        ObjectNode all = Json.object();
        ArrayNode deletes = all.putArray("then");
        for (String key : keys) deletes.addObject().put("delete", key);
        Optional<JsonNode> results = tryTransaction(all);
        long found = 0;
        if (results.isPresent()) {
            for (JsonNode each : results.get()) if (each.path("found").asBoolean()) found++;
            return found;
        }
        for (String key : keys) {
            HttpResponse response = writes.sendUnchecked(client.key(key).as("DELETE"));
            if (KeyCommands.isGone(response)) continue;
            NodeCalls.requireSuccess(response);
            found++;
        }
        return found;
    }

    /** Empty if the transaction is rejected, possibly because of one key or the batch's size. */
    private Optional<JsonNode> tryTransaction(ObjectNode transaction) {
        HttpResponse response =
                writes.sendUnchecked(client.json("POST", "/v1/transactions", transaction));
        return response.isOk() ? Optional.of(Json.of(response).path("results")) : Optional.empty();
    }

    /** Keys that were not flushed are not written. */
    @Override
    public void close() {
        writes.close();
    }
}
