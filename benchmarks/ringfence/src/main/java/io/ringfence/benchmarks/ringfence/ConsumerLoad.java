package io.ringfence.benchmarks.ringfence;

import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Outcome;
import io.ringfence.api.Submitter;
import io.ringfence.benchmarks.load.RandomValues;
import io.ringfence.benchmarks.load.ReadModel;
import io.ringfence.benchmarks.ringfence.Texts.Kept;
import io.ringfence.benchmarks.ringfence.Texts.Plain;
import io.ringfence.benchmarks.ringfence.Texts.Waiting;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;

/** What a {@link Host} does for {@link Consumers}, in addition to an {@link EntityLoad}. */
final class ConsumerLoad implements Host.Requests {
    /** A JDBC URL with a login. With it, the kept events have a read model. */
    static final String DATABASE_PROPERTY = "benchmarks.database";

    private static final String READ_MODEL = "read-model";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A handler that counts its events, and blocks between its turns. */
    private static final class Gate {
        private final LongAdder passed = new LongAdder();
        private volatile CountDownLatch opened = new CountDownLatch(1);

        Optional<Object> pass(int events) throws InterruptedException {
            opened.await();
            passed.add(events);
            return Optional.empty();
        }
    }

    private final Gate batches = new Gate();
    private final Gate each = new Gate();
    private final Map<String, Gate> gates = Map.of("batches", batches, "each", each);
    private final ReadModel readModel = new ReadModel();
    private ReplicaHost<?, ?> host;
    private HostedPartitions<?, ?> partitions;
    private EntityLoad load;

    private ConsumerLoad() {}

    static void serve(String[] arguments) throws IOException, InterruptedException {
        new ConsumerLoad().run(arguments);
    }

    private void run(String[] arguments) throws IOException, InterruptedException {
        Group<?, ?, ?> group =
                Value.group(new Value(), new Alarm(), new Plain(), new Waiting(), new Kept());
        ReplicaSetup<?, ?> setup = Host.setup(group, arguments);
        for (EntityOutbox<?> consumer : consumers()) {
            setup = setup.withOutbox(group, consumer.fromOldest());
        }
        try (ReplicaHost<?, ?> started = setup.start()) {
            host = started;
            partitions = host.partitioned(group);
            load = new EntityLoad(group, host, arguments[0], "");
            Host.serve(host, group, this);
        }
    }

    private List<EntityOutbox<?>> consumers() {
        Class<Waiting.Written> type = Waiting.Written.class;
        List<EntityOutbox<?>> all = new ArrayList<>();
        all.add(
                EntityOutbox.batches(
                        "down",
                        type,
                        batch -> {
                            throw new IOException("the receiver is down");
                        }));
        all.add(EntityOutbox.batches("batches", type, batch -> batches.pass(batch.size())));
        all.add(EntityOutbox.each("each", type, (key, next) -> each.pass(1)));
        Optional.ofNullable(System.getProperty(DATABASE_PROPERTY))
                .ifPresent(url -> all.add(readModelIn(url)));
        return all;
    }

    private EntityOutbox<Kept.Written> readModelIn(String jdbcUrl) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(jdbcUrl);
        pool.setMaximumPoolSize(4);
        return EntityOutbox.jdbcBatches(
                READ_MODEL,
                Kept.Written.class,
                pool,
                (sql, batch) ->
                        readModel.write(sql, batch.stream().map(ConsumerLoad::row).toList()));
    }

    private static ReadModel.Row row(Published<Kept.Written> next) {
        return new ReadModel.Row(next.entityKey(), next.sequence(), next.event().value());
    }

    @Override
    public Object respond(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "use" -> use(words[1], Integer.parseInt(words[2]));
            case "catch-up" ->
                    catchUp(words[1], Long.parseLong(words[2]), Integer.parseInt(words[3]));
            case "written" -> written(Integer.parseInt(words[1]));
            case "rewind" -> rewindReadModel();
            case "rebuild" -> {
                done(partitions.acceptPosition(Optional.of(READ_MODEL), TIMEOUT));
                yield written(Integer.parseInt(words[1]));
            }
            default -> load.respond(words);
        };
    }

    /** Later writes go to that kind, with that many events each. */
    private boolean use(String kind, int events) {
        switch (kind) {
            case "plain" -> use(host.entities(Plain.class), Plain.Put::new, events);
            case "waiting" -> use(host.entities(Waiting.class), Waiting.Put::new, events);
            case "kept" -> use(host.entities(Kept.class), Kept.Put::new, events);
            default -> throw new IllegalArgumentException(kind);
        }
        return true;
    }

    private <C> void use(
            Submitter<C, Boolean> kind, BiFunction<String, List<String>, C> put, int events) {
        RandomValues random = new RandomValues(ReadModel.VALUE_BYTES);
        load.writeWith(
                number -> {
                    List<String> values = new ArrayList<>(events);
                    while (values.size() < events) {
                        values.add(RingfenceEventsPeer.text(random.next()));
                    }
                    return kind.submit(
                            put.apply("k" + number % ReadModel.ENTITIES, values), TIMEOUT);
                });
    }

    /** Returns the events that the consumer got. It is rewound whenever it has the backlog. */
    private long catchUp(String consumer, long backlog, int seconds) throws InterruptedException {
        Gate gate = gates.get(consumer);
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        gate.passed.reset();
        while (System.nanoTime() - endNanos < 0) {
            done(partitions.rewind(consumer, Optional.empty(), TIMEOUT));
            long last = gate.passed.sum() + backlog;
            gate.opened.countDown();
            while (gate.passed.sum() < last && System.nanoTime() - endNanos < 0) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
        gate.opened = new CountDownLatch(1);
        return gate.passed.sum();
    }

    private boolean written(int rows) throws InterruptedException {
        readModel.await(rows);
        return true;
    }

    /** Returns when the consumer has stopped. */
    private boolean rewindReadModel() throws InterruptedException {
        done(partitions.rewind(READ_MODEL, Optional.empty(), TIMEOUT));
        while (done(partitions.outboxes(TIMEOUT)).stream()
                .map(OutboxStatus::stopped)
                .allMatch(Optional::isEmpty)) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return true;
    }

    private static <T> T done(CompletionStage<List<Outcome<T>>> ofPartitions) {
        return ofPartitions.toCompletableFuture().join().get(0).orElseThrow();
    }
}
