package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.benchmarks.load.ReadModel;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a {@link Host} does for {@link IdempotencyKeys}, in addition to an {@link EntityLoad}. */
public final class KeyLoad implements Host.Requests {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    public record Put(String key, String value) {}

    public record Written(String value) {}

    /** Replies with the number of its writes, so a repeat that is applied gets another reply. */
    public static final class Counter implements Entity<Counter.State, Put, Written, Long> {
        public record State(long writes, String value) {}

        @Override
        public String name() {
            return "counter";
        }

        @Override
        public String key(Put put) {
            return put.key();
        }

        @Override
        public State empty() {
            return new State(0, "");
        }

        @Override
        public Decision<Written, Long> decide(State state, Context context, Put put) {
            return Decision.persist(new Written(put.value()), state.writes() + 1);
        }

        @Override
        public State apply(State state, Written event) {
            return new State(state.writes() + 1, event.value());
        }
    }

    private final EntityClient<Counter.State, Put, Long> counters;
    private final EntityLoad load;

    private KeyLoad(Group<?, ?, ?> group, ReplicaHost<?, ?> host, String node) {
        this.counters = host.entities(Counter.class);
        this.load = new EntityLoad(group, host, node, "");
    }

    static void serve(String[] arguments) throws IOException, InterruptedException {
        Group<?, ?, ?> group = Value.group(new Value(), new Alarm(), new Counter());
        try (ReplicaHost<?, ?> host = Value.start(group, arguments)) {
            Host.serve(host, group, new KeyLoad(group, host, arguments[0]));
        }
    }

    @Override
    public Object respond(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "use" -> {
                boolean keyed = words[1].equals(IdempotencyKeys.KEYED);
                load.writeWith(number -> write(number, keyed));
                yield true;
            }
            case "replies" -> replies(Integer.parseInt(words[1]));
            default -> load.respond(words);
        };
    }

    private CompletionStage<Outcome<Long>> write(int number, boolean keyed) {
        Put put = new Put("k" + number % ReadModel.ENTITIES, EntityLoad.nextValue());
        if (!keyed) return counters.submit(put, TIMEOUT);
        // The cost of a secure generator belongs to the caller that makes the key.
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String key = new UUID(random.nextLong(), random.nextLong()).toString();
        return counters.submit(put, key, TIMEOUT);
    }

    /** Each call submits the same commands with the same keys, to entities all over the range. */
    private String replies(int commands) {
        return IntStream.range(0, commands)
                .mapToObj(n -> new Put("k" + n * ReadModel.ENTITIES / commands, "sample " + n))
                .map(put -> counters.submit(put, put.value(), TIMEOUT).toCompletableFuture())
                .toList()
                .stream()
                .map(reply -> reply.join().orElseThrow().toString())
                .collect(Collectors.joining(" "));
    }
}
