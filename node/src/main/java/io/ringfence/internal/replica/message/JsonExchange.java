package io.ringfence.internal.replica.message;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Requests and responses in JSON between the actors of one name on different nodes. Thread-safe.
 *
 * <p>A request is one array of bytes: its JSON, with its id and its sender. A response has as many
 * parts as it needs, each with the byte 0, the id, and the size of the whole before its bytes. Akka
 * keeps their order, and a response that has lost a part never reaches its size.
 */
public final class JsonExchange {
    /** Fits into the smallest frame with which a node starts. */
    private static final int PART_BYTES = 32 * 1024;

    private static final byte PART = 0;

    private static final ObjectMapper JSON =
            JsonMapper.builder().disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build();

    private record Pending(ByteArrayOutputStream parts, CompletableFuture<JsonNode> response) {}

    private final ActorRefResolver resolver;
    private final Function<JsonNode, CompletionStage<JsonNode>> server;
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
    private final ActorRef<byte[]> self;

    /**
     * @param server must neither block nor fail
     */
    public JsonExchange(
            ActorSystem<?> system,
            String name,
            Function<JsonNode, CompletionStage<JsonNode>> server) {
        this.resolver = ActorRefResolver.get(system);
        this.server = server;
        this.self =
                system.systemActorOf(
                        Behaviors.supervise(Behaviors.receiveMessage(this::onMessage))
                                .onFailure(SupervisorStrategy.resume()),
                        name,
                        Props.empty());
    }

    /** Fails with a {@code TimeoutException} if the node at that address does not respond. */
    public CompletionStage<JsonNode> send(String address, JsonNode request, Duration within) {
        // Random, so that a response to an earlier process at this address matches nothing.
        long id = ThreadLocalRandom.current().nextLong();
        ObjectNode envelope =
                JSON.createObjectNode()
                        .put("id", id)
                        .put("sender", resolver.toSerializationFormat(self));
        byte[] message = bytes(envelope.set("request", request));
        if (message.length > PART_BYTES) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("the request exceeds " + PART_BYTES + " bytes"));
        }
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        pending.put(id, new Pending(new ByteArrayOutputStream(), response));
        resolver.resolveActorRef(address + self.path().toStringWithoutAddress()).tell(message);
        return response.orTimeout(within.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((json, failure) -> pending.remove(id));
    }

    private Behavior<byte[]> onMessage(byte[] message) throws IOException {
        if (message[0] == PART) onPart(ByteBuffer.wrap(message).position(1));
        else onRequest(read(message));
        return Behaviors.same();
    }

    private void onRequest(JsonNode envelope) {
        ActorRef<byte[]> sender = resolver.resolveActorRef(envelope.path("sender").asText());
        long id = envelope.path("id").asLong();
        server.apply(envelope.path("request"))
                .thenAccept(response -> respond(sender, id, bytes(response)));
    }

    private static void respond(ActorRef<byte[]> sender, long id, byte[] response) {
        for (int at = 0; at < response.length; at += PART_BYTES) {
            int size = Math.min(PART_BYTES, response.length - at);
            ByteBuffer part = ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES + size);
            part.put(PART).putLong(id).putInt(response.length).put(response, at, size);
            sender.tell(part.array());
        }
    }

    private void onPart(ByteBuffer part) throws IOException {
        Pending request = pending.get(part.getLong());
        // Its caller has given up.
        if (request == null) return;
        int whole = part.getInt();
        byte[] bytes = new byte[part.remaining()];
        part.get(bytes);
        request.parts().writeBytes(bytes);
        if (request.parts().size() == whole) {
            request.response().complete(read(request.parts().toByteArray()));
        }
    }

    /** Keeps users' numbers as written: decimals with their digits, doubles in their notation. */
    private static JsonNode read(byte[] json) throws IOException {
        return JSON.readTree(
                new JsonParserDelegate(JSON.createParser(json)) {
                    @Override
                    public NumberTypeFP getNumberTypeFP() throws IOException {
                        boolean decimal = new BigDecimal(getText()).toString().equals(getText());
                        return decimal ? NumberTypeFP.BIG_DECIMAL : NumberTypeFP.DOUBLE64;
                    }
                });
    }

    private static byte[] bytes(JsonNode json) {
        try {
            return JSON.writeValueAsBytes(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
