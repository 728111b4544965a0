package io.ringfence.sample;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.OperatorHttp;
import io.ringfence.persistence.Database;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/** An application whose entities are numbered counters. It also runs on the last release. */
public final class CounterEntities {
    /** How far ahead each timer is set. */
    public static final Duration DELAY = Duration.ofDays(1);

    /** Of all counters together, so that they fill several segments. */
    public static final int PADDING_BYTES = 16_000_000;

    private static final int COUNT = Integer.getInteger("counters.count", 1);
    private static final String PADDING = "x".repeat(PADDING_BYTES / COUNT);
    private static final Duration WITHIN = Duration.ofMinutes(2);
    private static final int AT_ONCE = Math.min(1_000, COUNT / 40 + 1);

    /** The text starts with the counter's key. */
    public record State(long total, int fired, String text) {}

    public record Add(String key, long amount, boolean setsTimer) {}

    public record Added(String key, long amount, int fired) {}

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
            return new State(0, 0, "");
        }

        @Override
        public Decision<Added, Long> decide(State state, Context context, Add command) {
            Added added = new Added(command.key(), command.amount(), 0);
            Long total = state.total() + command.amount();
            return command.setsTimer()
                    ? Decision.schedule("due", context.time().plus(DELAY)).persist(added, total)
                    : Decision.persist(added, total);
        }

        @Override
        public Decision<Added, Long> onTimer(
                State state, Context context, String key, String timer) {
            return Decision.persist(new Added(key, 0, 1), state.total());
        }

        @Override
        public State apply(State state, Added event) {
            return new State(
                    state.total() + event.amount(),
                    state.fired() + event.fired(),
                    event.key() + PADDING);
        }
    }

    private final EntityClient<State, Add, Long> counters;

    private CounterEntities(EntityClient<State, Add, Long> counters) {
        this.counters = counters;
    }

    /**
     * @param arguments the data directory, the port for operators, the port for clients, and
     *     optionally the URL, the user and the password of an external database
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        var group = Group.of("counters", new Counter()).withVoters("r1", "r2", "r3");
        var setup =
                ReplicaSetup.of(group, Path.of(arguments[0]))
                        .withOverrides(ConfigFactory.parseString("ringfence.inspector = on"))
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        if (arguments.length > 3) {
            setup = setup.withDatabase(new Database(arguments[3], arguments[4], arguments[5]));
        }
        var host = setup.start();
        CounterEntities node = new CounterEntities(host.entities(Counter.class));
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[2])), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", node::handle);
        server.start();
        OperatorHttp.start(host, "127.0.0.1", Integer.parseInt(arguments[1]));
    }

    /** The keys sort like their numbers. */
    private static String key(int number) {
        return String.valueOf(1_000_000_000 + number);
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body;
        int status = 200;
        try {
            body = respond(exchange.getRequestURI().getPath().split("/", -1)).toString();
        } catch (RuntimeException e) {
            // Without an outcome in the response, the test's client fails.
            body = '"' + e.toString().replace('"', ' ') + '"';
            status = 500;
        }
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    /** The path has a verb, and the number of a counter or the two ends of a range. */
    private Object respond(String[] path) {
        int first = Integer.parseInt(path[2]);
        int end = Integer.parseInt(path[path.length - 1]);
        return switch (path[1]) {
            case "add" -> submit(new Add(key(first), 1, false)).join().orElseThrow();
            case "read" ->
                    counters.state(key(first), WITHIN)
                            .toCompletableFuture()
                            .join()
                            .orElseThrow()
                            .total();
            case "fill" -> submitAll(first, end, n -> new Add(key(n), 0, false));
            case "set-timers" -> submitAll(first, end, n -> new Add(key(n), 0, true));
            case "totals" -> scan(first, end, State::total);
            case "fired" -> scan(first, end, State::fired);
            default -> throw new IllegalArgumentException(path[1]);
        };
    }

    private CompletableFuture<Outcome<Long>> submit(Add command) {
        return counters.submit(command, WITHIN).toCompletableFuture();
    }

    private int submitAll(int first, int end, IntFunction<Add> command) {
        Queue<CompletableFuture<Outcome<Long>>> sent = new ArrayDeque<>();
        for (int number = first; number < end; number++) {
            if (sent.size() == AT_ONCE) sent.remove().join().orElseThrow();
            sent.add(submit(command.apply(number)));
        }
        sent.forEach(each -> each.join().orElseThrow());
        return end - first;
    }

    /** Fails if a counter is missing, or has another text. The last release cannot scan. */
    private List<Long> scan(int first, int end, ToLongFunction<State> field) {
        List<Long> found = new ArrayList<>();
        while (first + found.size() < end) {
            int next = first + found.size();
            SortedMap<String, State> page =
                    counters.scan(
                                    "",
                                    next == 0 ? "" : key(next - 1),
                                    Math.min(10_000, end - next),
                                    WITHIN)
                            .toCompletableFuture()
                            .join()
                            .orElseThrow();
            if (page.isEmpty()) throw new IllegalStateException("the counters end before " + next);
            page.forEach(
                    (key, state) -> {
                        String expected = key(first + found.size());
                        if (!key.equals(expected) || !state.text().equals(key + PADDING)) {
                            throw new IllegalStateException(expected + " is missing or wrong");
                        }
                        found.add(field.applyAsLong(state));
                    });
        }
        return found;
    }
}
