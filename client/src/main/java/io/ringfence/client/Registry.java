package io.ringfence.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.client.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keys, transactions, leases and timestamps of a group. Safe for use by any thread.
 *
 * <p>Each method waits for its outcome, at most about a second longer than the timeout. During a
 * failover, requests wait for the next leader. Reads are linearizable. Outside a {@link Session}, a
 * write is retried only if it was certainly not applied.
 *
 * <p>An interrupted thread stops waiting at once, with {@link Outcome.Unknown}, and stays
 * interrupted. {@link #release}, and closing a session, a held lease or the client, still complete.
 */
public class Registry {
    private static final String KEYS = "/v1/registry/";
    private static final int LISTING = 1_000;

    private final Sender sender;
    private final Duration timeout;

    Registry(Sender sender, Duration timeout) {
        this.sender = sender;
        this.timeout = timeout;
    }

    /** Returns a view of this registry with another timeout. */
    public Registry withTimeout(Duration within) {
        return new Registry(sender, ClientSettings.checked(within));
    }

    Duration timeout() {
        return timeout;
    }

    // Keys.

    /** Reads a key; empty when there is none. */
    public Outcome<Optional<KeyValue>> get(String key) {
        return send(Request.read(KEYS + Utf8.escaped(key)))
                .map(
                        response ->
                                response.isMissing()
                                        ? Optional.empty()
                                        : Optional.of(
                                                new KeyValue(
                                                        key, response.version(), response.body())));
    }

    /**
     * Writes a key.
     *
     * @return the entry that wrote it; its index is the key's version. {@code
     *     Rejected(ConditionFailed)} if a condition does not hold
     */
    public Outcome<EntryId> put(String key, byte[] value, PutOption... options) {
        Request request = Request.write("PUT", KEYS + Utf8.escaped(key), value.clone());
        for (PutOption option : options) request = option.applyTo(request);
        return send(request).map(Response::at);
    }

    /** Writes text as UTF-8. */
    public Outcome<EntryId> put(String key, String value, PutOption... options) {
        return put(key, Utf8.bytes(value), options);
    }

    /** Deletes a key. The result is false if it did not exist. */
    public Outcome<Boolean> delete(String key) {
        return delete(Request.write("DELETE", KEYS + Utf8.escaped(key), new byte[0]));
    }

    /** Deletes a key if it has that version. */
    public Outcome<Boolean> delete(String key, long version) {
        Request request = Request.write("DELETE", KEYS + Utf8.escaped(key), new byte[0]);
        return delete(request.withHeader("If-Match", "\"" + version + "\""));
    }

    private Outcome<Boolean> delete(Request request) {
        return send(request).map(response -> !response.isMissing());
    }

    /** Lists the first 1,000 keys that start with a prefix, which may be empty. */
    public Outcome<Listing> list(String prefix) {
        return list(prefix, "");
    }

    /** Lists the next 1,000 keys after the given key. */
    public Outcome<Listing> list(String prefix, String after) {
        String query = "?prefix=" + Utf8.escaped(prefix) + "&after=" + Utf8.escaped(after);
        return send(Request.read("/v1/registry" + query + "&limit=" + LISTING))
                .map(response -> listing(response.json()));
    }

    private static Listing listing(JsonNode json) {
        List<Listing.Item> items = new ArrayList<>();
        for (JsonNode item : json.path("items")) {
            items.add(
                    new Listing.Item(
                            item.path("key").asText(),
                            item.path("version").asLong(),
                            item.path("bytes").asInt()));
        }
        return new Listing(items, json.path("more").asBoolean(), Response.entryId(json));
    }

    /** Executes a transaction. A failed check is reported in the result, and is not a rejection. */
    public Outcome<TransactionResult> submit(Transaction transaction) {
        return send(Request.write("POST", "/v1/transactions", transaction.json()))
                .map(response -> result(response.json()));
    }

    private static TransactionResult result(JsonNode json) {
        List<KeyValue> values = new ArrayList<>();
        for (JsonNode each : json.path("results")) {
            if (each.path("found").asBoolean() && each.has("get")) {
                values.add(keyValue(each.path("get").asText(), each));
            }
        }
        return new TransactionResult(
                json.path("succeeded").asBoolean(), Response.entryId(json), List.copyOf(values));
    }

    /** Parses JSON that contains the version, and the value as text or Base64. */
    static KeyValue keyValue(String key, JsonNode json) {
        try {
            byte[] value =
                    json.has("value")
                            ? json.path("value").asText().getBytes(StandardCharsets.UTF_8)
                            : json.path("valueBase64").binaryValue();
            return new KeyValue(key, json.path("version").asLong(), value);
        } catch (IOException e) {
            throw new UncheckedIOException("invalid Base64 in " + json, e);
        }
    }

    // Leases.

    /**
     * Acquires a lease. If another client holds it, the outcome is {@code Rejected(Held)}. A holder
     * that acquires its lease again gets a new token, which fences the earlier one.
     *
     * @param holder a name that is unique to this process
     * @param ttl the TTL: a millisecond to a day
     */
    public Outcome<Lease> acquire(String name, String holder, Duration ttl) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("holder", holder).put("ttlMillis", ttl.toMillis());
        return send(lease("POST", name, body))
                .map(response -> lease(name, holder, response.json()));
    }

    /**
     * Renews a lease for its original TTL. The outcome is {@code Rejected(Fenced)} if the token no
     * longer holds the lease.
     */
    public Outcome<Lease> renew(Lease lease) {
        return send(lease("PUT", lease.name(), token(lease)).asRepeatable())
                .map(response -> lease(lease.name(), lease.holder(), response.json()));
    }

    /**
     * Releases a lease, also on an interrupted thread. The result is false if the token no longer
     * held the lease.
     */
    public Outcome<Boolean> release(Lease lease) {
        Request request = lease("DELETE", lease.name(), token(lease)).asRepeatable();
        Outcome<Response> outcome = Uninterruptible.get(() -> send(request));
        boolean fenced =
                outcome instanceof Outcome.Rejected<Response> o
                        && o.rejection() instanceof Rejection.Fenced;
        return fenced ? new Outcome.Done<>(false) : outcome.map(response -> true);
    }

    /** Returns the current holder of a lease, or empty if the lease is free. */
    public Outcome<Optional<Lease>> holder(String name) {
        return send(Request.read("/v1/leases?limit=1&prefix=" + Utf8.escaped(name)))
                .map(response -> response.json().path("items").path(0))
                .map(
                        item ->
                                item.path("name").asText().equals(name)
                                        ? Optional.of(
                                                lease(name, item.path("holder").asText(), item))
                                        : Optional.empty());
    }

    private static Request lease(String method, String name, ObjectNode body) {
        byte[] bytes = Utf8.bytes(body.toString());
        return Request.write(method, "/v1/leases/" + Utf8.escaped(name), bytes);
    }

    private static ObjectNode token(Lease lease) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putObject("token")
                .put("epoch", lease.token().epoch())
                .put("index", lease.token().index());
        return body;
    }

    private static Lease lease(String name, String holder, JsonNode json) {
        Duration expiresIn = Duration.ofMillis(json.path("expiresInMillis").asLong());
        return new Lease(name, holder, Response.entryId(json.path("token")), expiresIn);
    }

    // Timestamps.

    /** Returns a timestamp that is higher than all that were issued before this call. */
    public Outcome<Long> timestamp() {
        return timestamps(1).map(Timestamps::first);
    }

    /** Returns {@code count} consecutive timestamps, from 1 to 1,000,000. */
    public Outcome<Timestamps> timestamps(int count) {
        return send(Request.write("POST", "/v1/timestamps?count=" + count, new byte[0])
                        .asRepeatable())
                .map(Response::json)
                .map(
                        json ->
                                new Timestamps(
                                        json.path("first").asLong(), json.path("count").asInt()));
    }

    private Outcome<Response> send(Request request) {
        return Response.outcome(sender.send(request, timeout));
    }
}
