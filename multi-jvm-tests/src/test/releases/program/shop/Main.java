package shop;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.ServingState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;

/**
 * A node of the shop. It takes commands and queries as JSON over HTTP, and tells what became of
 * them as the nodes of Ringfence do.
 */
public final class Main {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Codec<Shop.Command, Shop.Reply> CODEC = new Machine().codec();

    private final ReplicaHost<Shop.Command, Shop.Reply> shop;

    private Main(ReplicaHost<Shop.Command, Shop.Reply> shop) {
        this.shop = shop;
    }

    /**
     * @param arguments the replica's directory, and the port for HTTP
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var group = Group.of("shop", new Machine()).withVoters("r1", "r2", "r3");
        Main main = new Main(ReplicaHost.start(group, Path.of(arguments[0])));
        int port = Integer.parseInt(arguments[1]);
        HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        http.setExecutor(Executors.newCachedThreadPool());
        http.createContext("/", main::answer);
        http.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String[] timeout = exchange.getRequestURI().getQuery().split("=|ms");
        Duration within = Duration.ofMillis(Long.parseLong(timeout[1]));
        try {
            Outcome<JsonNode> outcome = ask(exchange, body, within).toCompletableFuture().join();
            if (outcome instanceof Outcome.Done<JsonNode> done) {
                send(exchange, 200, done.result());
            } else if (outcome instanceof Outcome.Rejected<JsonNode> rejected) {
                send(exchange, 409, problem("rejected", rejected.rejection().toString()));
            } else if (outcome instanceof Outcome.Unknown<JsonNode> unknown) {
                send(exchange, 504, problem("unknown", unknown.reason()));
            }
        } catch (IllegalArgumentException e) {
            send(exchange, 400, problem("rejected", "this release cannot read it: " + e));
        }
    }

    private CompletionStage<Outcome<JsonNode>> ask(
            HttpExchange exchange, byte[] body, Duration within) throws IOException {
        String session = exchange.getRequestHeaders().getFirst("Ringfence-Session");
        return switch (exchange.getRequestURI().getPath()) {
            case "/submit" ->
                    session == null
                            ? replies(shop.submit(CODEC.decodeCommand(body), within))
                            : replies(inSession(exchange, CODEC.decodeCommand(body), within));
            case "/query" -> replies(shop.query(CODEC.decodeCommand(body), within));
            case "/own" ->
                    replies(here().query(CODEC.decodeCommand(body), Consistency.LOCAL, within));
            case "/session" ->
                    here().openSession(within)
                            .thenApply(o -> o.map(s -> JSON.valueToTree(s.id().toString())));
            case "/v1/leader/transfer" ->
                    here().transfer(JSON.readTree(body).path("to").asText(), within)
                            .thenApply(o -> o.map(id -> JSON.nullNode()));
            case "/v1/snapshot" -> here().snapshot(within).thenApply(o -> o.map(Main::entry));
            case "/v1/status" ->
                    here().status().thenApply(own -> new Outcome.Done<>(status(own), EntryId.ZERO));
            default -> throw new IllegalArgumentException("nothing there");
        };
    }

    private GroupHandle<Shop.Command, Shop.Reply> here() {
        return shop.group().toCompletableFuture().join();
    }

    private CompletionStage<Outcome<Shop.Reply>> inSession(
            HttpExchange exchange, Shop.Command command, Duration within) {
        var headers = exchange.getRequestHeaders();
        String[] id = headers.getFirst("Ringfence-Session").split("/");
        InSession which =
                new InSession(
                        EntryId.of(Long.parseLong(id[0]), Long.parseLong(id[1])),
                        Long.parseLong(headers.getFirst("Ringfence-Sequence")),
                        Long.parseLong(headers.getFirst("Ringfence-Acknowledged")));
        return here().submit(command, which, within);
    }

    private static CompletionStage<Outcome<JsonNode>> replies(
            CompletionStage<Outcome<Shop.Reply>> asked) {
        return asked.thenApply(
                outcome -> {
                    if (!(outcome instanceof Outcome.Done<Shop.Reply> done)) {
                        return outcome.map(reply -> JSON.nullNode());
                    }
                    JsonNode answer =
                            JSON.createObjectNode()
                                    .put("index", done.at().index().value())
                                    .set("reply", json(done.result()));
                    return new Outcome.Done<>(answer, done.at());
                });
    }

    private static JsonNode json(Shop.Reply reply) {
        try {
            return JSON.readTree(CODEC.encodeReply(reply));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The fields of a node's status that every build can fill. */
    private static JsonNode status(ReplicaStatus status) {
        ObjectNode json =
                JSON.createObjectNode()
                        .put("replica", status.replica())
                        .put("role", status.role())
                        .put("term", status.term())
                        .put("commitIndex", status.commitIndex())
                        .put("appliedIndex", status.appliedIndex())
                        .put("retainedFrom", status.retainedFrom())
                        .put("digest", status.digest())
                        .put("all", status.toString());
        json.set("last", entry(status.last()));
        json.set("snapshot", entry(status.snapshot()));
        ObjectNode serving = json.putObject("serving").put("state", "not-serving");
        if (status.serving() instanceof ServingState.Serving now) {
            serving.put("state", "serving").put("epoch", now.epoch().value());
        }
        return json;
    }

    private static JsonNode entry(EntryId id) {
        return JSON.createObjectNode()
                .put("epoch", id.epoch().value())
                .put("index", id.index().value());
    }

    private static ObjectNode problem(String outcome, String detail) {
        return JSON.createObjectNode().put("outcome", outcome).put("detail", detail);
    }

    private static void send(HttpExchange exchange, int status, JsonNode answer)
            throws IOException {
        byte[] bytes = JSON.writeValueAsBytes(answer);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
