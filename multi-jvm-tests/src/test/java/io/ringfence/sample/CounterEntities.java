package io.ringfence.sample;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/** An application whose entities are numbered counters. It also runs on the last release. */
public final class CounterEntities {
    /** How far ahead each timer is set. */
    public static final Duration DELAY = Duration.ofDays(1);

    /** Of all counters together, so that they fill several segments. */
    public static final int PADDING_BYTES = 16_000_000;

    /** The counters below this number publish the event that sets their timer. */
    public static final int PUBLISHING = 1_000;

    /** Only a node with this property has a handler, which prints the number of each counter. */
    public static final String DELIVERS = "counters.delivers";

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
            if (!command.setsTimer()) return Decision.persist(added, total);
            Effects due = Decision.schedule("due", context.time().plus(DELAY));
            boolean publishes = command.key().compareTo(CounterEntities.key(PUBLISHING)) < 0;
            return (publishes ? due.publish("timed") : due).persist(added, total);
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

    /** The database of the arguments, if they have one, is the node's external one. */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        SampleNode node = SampleNode.of(arguments);
        var group = node.placed(Group.of("counters", new Counter()));
        ReplicaSetup<?, ?> setup =
                node.setup(group)
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        if (node.database().isPresent()) setup = setup.withDatabase(node.database().get());
        if (Boolean.getBoolean(DELIVERS)) {
            setup =
                    setup.withOutbox(
                            group, EntityOutbox.each("timed", Added.class, CounterEntities::print));
        }
        var host = setup.start();
        node.serve(host, new CounterEntities(host.entities(Counter.class))::respond);
    }

    private static Optional<Add> print(String key, Published<Added> next) {
        System.out.println("delivered " + Integer.parseInt(key.substring(1)));
        return Optional.empty();
    }

    /** The keys sort like their numbers. */
    private static String key(int number) {
        return String.valueOf(1_000_000_000 + number);
    }

    /**
     * A verb takes the number of a counter or the two ends of a range. With an idempotency key,
     * which the last release lacks, the key and a timeout in milliseconds follow the number.
     */
    private Object respond(String[] words) {
        int first = Integer.parseInt(words[1]);
        int end = Integer.parseInt(words[words.length - 1]);
        return switch (words[0]) {
            case "add" -> submit(new Add(key(first), 1, false)).join().orElseThrow();
            case "add-once" ->
                    counters.submit(new Add(key(first), 1, false), words[2], Duration.ofMillis(end))
                            .toCompletableFuture()
                            .join();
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
            default -> throw new IllegalArgumentException(words[0]);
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
