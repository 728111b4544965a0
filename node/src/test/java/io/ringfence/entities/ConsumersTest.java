package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.internal.replica.delivery.EntityOutboxes;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Consumers of one partition. Its kept events are from before a restart, and the first two thirds
 * of them are in segments. The heap holds about 200 events of an outbox.
 */
class ConsumersTest {
    private static final int METERS = 10;
    private static final int READINGS = 600;
    private static final List<Entity<?, ?, ?, ?>> KINDS = List.of(new Meter(), new Tally());
    private static final EntityMachine MACHINE = EntityMachine.of(KINDS);
    private static final Group<?, Object, EntityReply> GROUP =
            Group.of("meters", MACHINE).withPartitions(1).withVoters("r1");
    private static final DeliveryPolicy<Object> BY_ENTITY =
            DeliveryPolicy.DEFAULT.withConcurrencyByEntity(4);

    @TempDir private static Path root;
    private static ReadModel model;
    private static TestHosts hosts;
    private static ReplicaHost<?, ?> host;

    private final List<Published<Read>> seen = Collections.synchronizedList(new ArrayList<>());
    private Registration handler = () -> {};

    record Measure(String meter) {}

    sealed interface Event {}

    record Read() implements Event {}

    record Checked() implements Event {}

    /** The odd sequence numbers are those of readings. */
    static final class Meter implements Entity<Integer, Measure, Event, Boolean> {
        @Override
        public String name() {
            return "meter";
        }

        @Override
        public Duration retention() {
            return Duration.ofDays(1);
        }

        @Override
        public String key(Measure command) {
            return command.meter();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<Event, Boolean> decide(Integer events, Context context, Measure command) {
            return Decision.persistAll(List.of(new Read(), new Checked()), true);
        }

        @Override
        public Integer apply(Integer events, Event event) {
            return events + 1;
        }
    }

    record Count(String name) {}

    record Counted() {}

    static final class Tally implements Entity<Integer, Count, Counted, Boolean> {
        @Override
        public String name() {
            return "tally";
        }

        @Override
        public String key(Count command) {
            return command.name();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<Counted, Boolean> decide(Integer count, Context context, Count command) {
            return Decision.persist(new Counted(), true);
        }

        @Override
        public Integer apply(Integer count, Counted event) {
            return count + 1;
        }
    }

    @BeforeAll
    static void start() throws InterruptedException {
        model = new ReadModel(root.resolve("model"));
        var settings = ConfigFactory.parseString("ringfence.outbox.size = 64 KiB");
        hosts = new TestHosts(root, settings.withFallback(TestSettings.PARTITIONS), List.of("r1"));
        var down =
                EntityOutbox.batches(
                        "broker",
                        Counted.class,
                        batch -> {
                            throw new IllegalStateException("the broker is down");
                        });
        host = hosts.start(hosts.setup("r1", GROUP).withOutbox(GROUP, down.fromNow()));
        for (int third = 0; third < 3; third++) {
            if (third > 0) one(partitions().snapshot(TIMEOUT));
            count("early");
            IntStream.range(0, READINGS / 3)
                    .mapToObj(
                            n ->
                                    host.entities(Meter.class)
                                            .submit(new Measure("m" + n % METERS), TIMEOUT))
                    .toList()
                    .forEach(TestMember::done);
        }
        hosts.stop("r1");
        host = hosts.start("r1", GROUP);
    }

    @AfterAll
    static void stop() {
        hosts.close();
        model.close();
    }

    @AfterEach
    void unregister() {
        handler.close();
    }

    private static HostedPartitions<Object, EntityReply> partitions() {
        return host.partitioned(GROUP);
    }

    private static <T> T one(CompletionStage<List<Outcome<T>>> outcomes) {
        return outcomes.toCompletableFuture().join().get(0).orElseThrow();
    }

    private static void count(String name) {
        done(host.entities(Tally.class).submit(new Count(name), TIMEOUT));
    }

    /** Like a release that replaces the handler. */
    private void deploy(EntityOutbox<?> next) {
        handler.close();
        handler = partitions().deliver(MACHINE, EntityOutboxes.of(next, MACHINE));
    }

    private static OutboxStatus status(String outbox) {
        List<OutboxStatus> all = one(partitions().outboxes(TIMEOUT));
        assertThat(all).map(OutboxStatus::name).contains(outbox);
        return all.stream().filter(each -> each.name().equals(outbox)).findFirst().orElseThrow();
    }

    private static void rewind(String consumer) {
        one(partitions().rewind(consumer, Optional.empty(), TIMEOUT));
    }

    private static void accept(String consumer) {
        await(() -> assertThat(status(consumer).stopped()).contains("rewound"));
        assertThat(one(partitions().acceptPosition(Optional.of(consumer), TIMEOUT))).isOne();
    }

    private Optional<Object> note(String key, Published<Read> next) {
        seen.add(next);
        return Optional.empty();
    }

    /** Takes all readings from {@link #seen}, and checks that each came once and in its order. */
    private List<Published<Read>> awaitAllReadings(String consumer) {
        await(() -> assertThat(seen.size()).isGreaterThanOrEqualTo(READINGS));
        await(() -> assertThat(status(consumer).events()).isZero());
        List<Published<Read>> all = List.copyOf(seen);
        seen.clear();
        for (int n = 0; n < METERS; n++) {
            String meter = "m" + n;
            assertThat(
                            all.stream()
                                    .filter(each -> each.entityKey().equals(meter))
                                    .map(Published::sequence))
                    .containsExactlyElementsOf(
                            LongStream.range(0, READINGS / METERS)
                                    .mapToObj(i -> 2 * i + 1)
                                    .toList());
        }
        return all;
    }

    @Test
    void eventsWaitThroughSnapshotsAndARestartAndANewConsumerGetsTheNextWrite() {
        List<String> counted = Collections.synchronizedList(new ArrayList<>());
        EntityOutbox.BatchHandler<Counted> noting =
                batch ->
                        batch.stream()
                                .filter(each -> each.entityKey().equals("early"))
                                .forEach(each -> counted.add("" + each.sequence()));

        deploy(EntityOutbox.batches("broker", Counted.class, noting).fromNow());
        await(() -> assertThat(counted).containsExactly("1", "2", "3"));
        deploy(EntityOutbox.batches("new", Counted.class, noting).fromNow());
        count("early");

        await(() -> assertThat(counted).containsExactly("1", "2", "3", "4"));
    }

    @Test
    void aBatchHandlerGetsNoEmptyBatch() {
        List<Integer> sizes = Collections.synchronizedList(new ArrayList<>());
        AtomicBoolean first = new AtomicBoolean(true);

        // After the failure, the first batches have one, two and four events of any type.
        deploy(
                EntityOutbox.batches(
                                "checks",
                                Checked.class,
                                batch -> {
                                    if (first.getAndSet(false)) {
                                        throw new IllegalStateException("not yet");
                                    }
                                    sizes.add(batch.size());
                                })
                        .fromOldest());

        await(
                () ->
                        assertThat(List.copyOf(sizes).stream().mapToInt(n -> n).sum())
                                .isEqualTo(READINGS));
        assertThat(sizes).startsWith(1, 2).doesNotContain(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serial", "concurrent"})
    void aRewindRepeatsEachEventWithItsKeyButNoCommand(String name) {
        EntityOutbox.Handler<Read> commanding =
                (key, next) -> {
                    seen.add(next);
                    return next.sequence() <= 3 ? Optional.of(new Count(name)) : Optional.empty();
                };
        deploy(
                (name.equals("serial")
                                ? EntityOutbox.each(name, Read.class, commanding)
                                : EntityOutbox.each(name, Read.class, BY_ENTITY, commanding))
                        .fromOldest());
        List<String> keys = awaitAllReadings(name).stream().map(Published::key).sorted().toList();

        rewind(name);

        assertThat(awaitAllReadings(name).stream().map(Published::key).sorted()).isEqualTo(keys);
        assertThat(done(host.entities(Tally.class).state(name, TIMEOUT))).isEqualTo(2 * METERS);
    }

    @Test
    void deadLettersThatFillTheHeapHoldUpDeliveryUntilTheyAreRetried() {
        AtomicBoolean down = new AtomicBoolean(true);
        deploy(
                EntityOutbox.each(
                                "letters",
                                Read.class,
                                BY_ENTITY.withAttempts(1),
                                (key, next) -> {
                                    if (down.get()) throw new IllegalStateException();
                                    return note(key, next);
                                })
                        .fromOldest());
        await(
                () ->
                        assertThat(status("letters").lastError().orElse(""))
                                .startsWith("the later events wait on disk, because 0 held-up")
                                .contains("Retry or drop"));

        down.set(false);
        assertThat(one(partitions().retryDeadLetters("letters", TIMEOUT))).isBetween(1L, 250L);

        awaitAllReadings("letters");
        assertThat(status("letters").lastError()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dropped", "rewound"})
    void eventsThatAreHeldUpInTheHeapKeepTheirOrder(String name) {
        deploy(
                EntityOutbox.each(
                                name,
                                Read.class,
                                BY_ENTITY,
                                (key, next) -> {
                                    if (next.sequence() > 10) {
                                        throw new IllegalStateException("down");
                                    }
                                    return note(key, next);
                                })
                        .fromOldest());
        await(
                () ->
                        assertThat(status(name).lastError().orElse(""))
                                .contains("down; the later events wait on disk"));
        await(() -> assertThat(seen).hasSize(5 * METERS));
        await(
                () ->
                        assertThat(status(name).events())
                                .isLessThanOrEqualTo(2 * READINGS - 10 * METERS));

        if (name.equals("rewound")) {
            EntityOutbox.Handler<Read> failing =
                    (key, next) -> {
                        throw new IllegalStateException("down");
                    };
            deploy(EntityOutbox.each(name, Read.class, BY_ENTITY, failing).fromOldest());
            rewind(name);
            seen.clear();
            deploy(EntityOutbox.each(name, Read.class, BY_ENTITY, this::note).fromOldest());
        } else {
            deploy(EntityOutbox.each(name, Read.class, this::note).fromOldest());
        }

        awaitAllReadings(name);
    }

    private EntityOutbox<Read> rows(String name) {
        return EntityOutbox.jdbcBatches(
                        name,
                        Read.class,
                        model.source(),
                        (sql, batch) -> {
                            ReadModel.insert(
                                    sql,
                                    batch.stream()
                                            .map(
                                                    each ->
                                                            new Published<>(
                                                                    each.id(),
                                                                    0,
                                                                    each.time(),
                                                                    each.key(),
                                                                    "",
                                                                    each.metadata()))
                                            .toList());
                            seen.addAll(batch);
                        })
                .fromOldest();
    }

    @Test
    void aReadModelIsRebuiltExactlyOnceAfterARewindOrARemoval() {
        deploy(rows("rows"));
        List<Published<Read>> all = awaitAllReadings("rows");
        List<String> keys = all.stream().map(Published::key).toList();
        assertThat(model.events()).isEqualTo(keys);

        rewind("rows");
        model.execute("TRUNCATE events");
        accept("rows");
        awaitAllReadings("rows");
        assertThat(model.events()).isEqualTo(keys);

        handler.close();
        one(partitions().removeOutbox("rows", TIMEOUT));
        deploy(rows("rows"));
        await(() -> assertThat(status("rows").stopped()).contains("rewound"));
        assertThat(model.events()).isEqualTo(keys);
        model.execute("TRUNCATE events");
        accept("rows");
        awaitAllReadings("rows");
        assertThat(model.events()).isEqualTo(keys);

        // A leader has written the first 300 readings again, and has not acknowledged them.
        deploy(
                EntityOutbox.jdbc(
                                "rows",
                                Read.class,
                                model.source(),
                                (sql, key, next) -> {
                                    throw new IllegalStateException("down");
                                })
                        .fromOldest());
        rewind("rows");
        accept("rows");
        await(() -> assertThat(status("rows").lastError().orElse("")).contains("down"));
        Published<Read> last = all.get(299);
        model.execute(
                "DELETE FROM events WHERE n NOT IN (SELECT n FROM events ORDER BY n LIMIT 300)");
        model.execute(
                ("UPDATE ringfence_outbox_position SET epoch = %s, idx = %s, position = 0,"
                                + " time_millis = %s WHERE name = 'meters-0/rows'")
                        .formatted(
                                last.id().epoch().value(),
                                last.id().index().value(),
                                last.time().toEpochMilli()));
        deploy(rows("rows"));
        await(() -> assertThat(model.events()).isEqualTo(keys));
    }
}
