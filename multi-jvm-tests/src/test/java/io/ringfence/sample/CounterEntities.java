package io.ringfence.sample;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** An application whose entities are counters. Each takes about one page of the entity file. */
public final class CounterEntities {
    /** So many that the heap does not cache their pages, which would hide damage to the file. */
    public static final int COUNT = 1_800;

    private static final String PADDING = "x".repeat(8_000);
    private static final Duration WITHIN = Duration.ofMinutes(2);
    private static final int AT_ONCE = 50;

    public record State(long total, String padding) {}

    public record Add(String key, long amount) {}

    public record Added(long amount) {}

    /** Never rejects a command. */
    public static final class Counter implements Entity<State, Add, Added, Long> {
        @Override
        public String name() {
            return "counter";
        }

        @Override
        public String key(Add command) {
            return command.key();
        }

        @Override
        public State empty() {
            return new State(0, "");
        }

        @Override
        public Decision<Added, Long> decide(State state, Context context, Add command) {
            return Decision.persist(new Added(command.amount()), state.total() + command.amount());
        }

        @Override
        public State apply(State state, Added event) {
            return new State(state.total() + event.amount(), PADDING);
        }
    }

    private final EntityClient<State, Add, Long> counters;

    private CounterEntities(EntityClient<State, Add, Long> counters) {
        this.counters = counters;
    }

    /**
     * @param arguments the data directory, the port for operators, and the port for clients
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        var group = Group.of("counters", new Counter()).withVoters("r1", "r2", "r3");
        var host = ReplicaSetup.of(group, Path.of(arguments[0])).start();
        CounterEntities node = new CounterEntities(host.entities(Counter.class));
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[2])), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", node::handle);
        server.start();
        OperatorHttp.start(host, "127.0.0.1", Integer.parseInt(arguments[1]));
    }

    private void handle(HttpExchange exchange) throws IOException {
        String[] path = exchange.getRequestURI().getPath().split("/", -1);
        Outcome<?> outcome =
                switch (path[1]) {
                    case "add" -> add(path[2], 1).join();
                    case "read" -> read(path[2]).join();
                    case "fill" -> all(key -> add(key, 0));
                    case "totals" -> all(this::read);
                    default -> throw new IllegalArgumentException(path[1]);
                };
        boolean done = outcome instanceof Outcome.Done;
        // Without an outcome in the response, the test's client fails.
        String body =
                done
                        ? outcome.orElseThrow().toString()
                        : '"' + outcome.toString().replace('"', ' ') + '"';
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(done ? 200 : 500, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private CompletableFuture<Outcome<Long>> add(String key, long amount) {
        return counters.submit(new Add(key, amount), WITHIN).toCompletableFuture();
    }

    private CompletableFuture<Outcome<Long>> read(String key) {
        return counters.state(key, WITHIN)
                .thenApply(read -> read.map(State::total))
                .toCompletableFuture();
    }

    /** The results for all keys, or the first outcome that has none. */
    private static Outcome<?> all(Function<String, CompletableFuture<Outcome<Long>>> request) {
        List<CompletableFuture<Outcome<Long>>> sent = new ArrayList<>();
        for (int key = 0; key < COUNT; key++) {
            if (key >= AT_ONCE) sent.get(key - AT_ONCE).join();
            sent.add(request.apply(String.valueOf(key)));
        }
        for (var each : sent) if (!(each.join() instanceof Outcome.Done)) return each.join();
        return sent.get(0)
                .join()
                .map(first -> sent.stream().map(each -> each.join().orElseThrow()).toList());
    }
}
