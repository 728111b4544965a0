package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.typesafe.config.ConfigFactory;
import io.ringfence.CapturedLog;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.internal.replica.memory.MemoryBudget;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A leader whose entities are all on a disk that is slow, hangs or fails. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ReadAheadTest {
    /** More than one batch. */
    private static final int MANY = 300;

    private final Alarm alarm = new Alarm();
    private final Set<String> readingThreads = ConcurrentHashMap.newKeySet();
    private ReplicaHost<?, ?> host;
    private GroupHandle<?, ?> partition;
    private EntityFiles files;
    private EntityClient<Long, Stock.Command, Long> stocks;
    private EntityClient<Order.State, Order.Command, Order.Status> orders;
    private Term epoch;

    /** Counts its rings. Until it may ring, its timer repeats without changing the entity. */
    public static final class Alarm implements Entity<Long, Alarm.Arm, Alarm.Rang, Long> {
        public record Arm(String key) {}

        public record Rang() {}

        private volatile boolean mayRing;

        @Override
        public String name() {
            return "alarm";
        }

        @Override
        public String key(Arm command) {
            return command.key();
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Rang, Long> decide(Long rings, Context context, Arm command) {
            return Decision.schedule("ring", context.time().plusMillis(500)).reply(rings);
        }

        @Override
        public Decision<Rang, Long> onTimer(Long rings, Context context, String key, String timer) {
            return mayRing
                    ? Decision.persist(new Rang(), rings)
                    : decide(rings, context, new Arm(key));
        }

        @Override
        public Long apply(Long rings, Rang event) {
            return rings + 1;
        }
    }

    @BeforeAll
    void start(@TempDir Path directory) throws InterruptedException {
        Group<?, ?, ?> group =
                Group.of("shop", new Stock(), new Order(), new Basket(), alarm).withVoters("r1");
        host =
                TestHosts.alone(
                                group,
                                directory,
                                ConfigFactory.parseString(
                                                "ringfence { heap.budget = 128 MiB,"
                                                        + " leader.election-timeout = 1 s }")
                                        .withFallback(TestSettings.REPLICA))
                        .withOutbox(
                                group,
                                EntityOutbox.each(
                                        "orders",
                                        Order.Moved.class,
                                        (key, next) ->
                                                Optional.of(new Stock.Add("moves of " + key, 1))))
                        .start();
        stocks = host.entities(Stock.class);
        orders = host.entities(Order.class);
        done(stocks.state("first", TIMEOUT));
        partition =
                Internals.of(host.partitioned(group))
                        .current()
                        .orElseThrow()
                        .replica(0)
                        .orElseThrow();
        files = ((EntityStorage) Contexts.of(partition).storage()).files();
        files.limitHeap(0);
    }

    @AfterAll
    void stop() {
        host.close();
    }

    @BeforeEach
    void reset() {
        alarm.mayRing = false;
        beforeRead(() -> {});
        epoch = entry(add("first")).epoch();
        moveToDisk();
    }

    @AfterEach
    void noActorHasReadTheDisk() {
        assertThat(readingThreads)
                .isNotEmpty()
                .allMatch(name -> name.startsWith("ringfence-read-ahead"));
        readingThreads.clear();
    }

    private void beforeRead(Runnable fault) {
        files.beforeRead(
                () -> {
                    readingThreads.add(Thread.currentThread().getName());
                    fault.run();
                });
    }

    private void slowDown() {
        beforeRead(() -> LockSupport.parkNanos(5_000_000));
    }

    /** Reads are counted from 1. */
    private void failRead(int number) {
        AtomicInteger reads = new AtomicInteger();
        beforeRead(
                () -> {
                    if (reads.incrementAndGet() == number) {
                        throw new StateUnavailable("a bad sector");
                    }
                });
    }

    private void moveToDisk() {
        EntryId at = done(partition.snapshot(TIMEOUT));
        await(() -> assertThat(status().snapshot()).isGreaterThanOrEqualTo(at));
    }

    @Test
    void idempotencyKeysAreReadAheadToo() {
        for (int attempt = 0; attempt < 3; attempt++) {
            var replies =
                    IntStream.range(0, MANY)
                            .mapToObj(n -> new Stock.Add("keyed" + n, 1))
                            .map(add -> stocks.submit(add, "k", TIMEOUT))
                            .toList();
            assertThat(replies).map(reply -> done(reply)).containsOnly(1L);
            add("first");
            moveToDisk();
        }
    }

    private ReplicaStatus status() {
        return partition.status().toCompletableFuture().join();
    }

    private void awaitTimersAndOutboxes() {
        await(
                () ->
                        assertThat(status().effects().stream())
                                .allMatch(
                                        left ->
                                                left.timers() == 0
                                                        && left.outboxes().stream()
                                                                .allMatch(
                                                                        outbox ->
                                                                                outbox.bytes()
                                                                                        == 0)));
    }

    private CompletionStage<Outcome<Long>> add(String article) {
        return stocks.submit(new Stock.Add(article, 1), TIMEOUT);
    }

    private static <T> List<T> many(IntFunction<T> request) {
        return IntStream.range(0, MANY).mapToObj(request).toList();
    }

    private static <T> EntryId entry(CompletionStage<Outcome<T>> request) {
        done(request);
        return ((Outcome.Done<T>) request.toCompletableFuture().join()).at();
    }

    private Term epochNow() {
        return entry(add("first")).epoch();
    }

    @Test
    void whileAReadHangsTheLeaderCommitsAndRequestsKeepTheirOrder() {
        done(add("hot"));
        CompletableFuture<Void> disk = new CompletableFuture<>();
        AtomicInteger hanging = new AtomicInteger();
        beforeRead(
                () -> {
                    hanging.incrementAndGet();
                    disk.join();
                });
        var commands = many(n -> add(n % 2 == 0 ? "cold" + n : "hot"));
        try {
            await(() -> assertThat(hanging).hasValue(1));
            assertThat(entry(partition.openSession(TIMEOUT)).epoch()).isEqualTo(epoch);
            assertThat(done(stocks.state("hot", TIMEOUT))).isOne();
        } finally {
            disk.complete(null);
        }

        assertThat(commands.stream().map(ReadAheadTest::entry).toList()).isSorted();
        assertThat(epochNow()).isEqualTo(epoch);
    }

    @Test
    void slowReadsForTimersMessagesAndHandlersCauseNoElection() {
        var alarms = host.entities(Alarm.class);
        many(n -> add("a" + n)).forEach(TestMember::done);
        many(n -> alarms.submit(new Alarm.Arm("t" + n), TIMEOUT)).forEach(TestMember::done);
        moveToDisk();
        slowDown();

        alarm.mayRing = true;
        many(n -> orders.submit(new Order.Place("o" + n, "a" + n, 1), TIMEOUT))
                .forEach(TestMember::done);
        awaitTimersAndOutboxes();

        assertThat(many(n -> alarms.state("t" + n, TIMEOUT)))
                .map(TestMember::done)
                .containsOnly(1L);
        assertThat(many(n -> stocks.state("a" + n, TIMEOUT)))
                .map(TestMember::done)
                .containsOnly(0L);
        assertThat(many(n -> stocks.state("moves of o" + n, TIMEOUT)))
                .map(TestMember::done)
                .containsOnly(1L);
        assertThat(epochNow()).isEqualTo(epoch);
    }

    @Test
    void slowReadsAnswerQueriesOfEachConsistency() {
        var baskets = host.entities(Basket.class);
        many(n -> add("q" + n)).forEach(TestMember::done);
        for (String id : List.of("one", "two")) {
            done(baskets.submit(new Basket.Put(id, List.of("tea")), TIMEOUT));
        }
        List<Consistency> levels =
                List.of(
                        Consistency.LINEARIZABLE,
                        Consistency.LEASE,
                        Consistency.LOCAL,
                        Consistency.atLeast(status().last()));
        moveToDisk();
        slowDown();

        assertThat(many(n -> stocks.state("q" + n, levels.get(n % 4), TIMEOUT)))
                .map(TestMember::done)
                .containsOnly(1L);
        assertThat(done(baskets.query(new Basket.Size("one"), TIMEOUT))).isOne();
        assertThat(done(baskets.queryIfExists(new Basket.Size("two"), TIMEOUT))).contains(1);
        assertThat(epochNow()).isEqualTo(epoch);
    }

    @Test
    void queriesThatWaitForTheDiskAreBounded() {
        GroupContext shared = Contexts.of(partition);
        String key = "k".repeat(500);
        long room = shared.budget().bytes(MemoryBudget.Buffer.READS) / key.length();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        beforeRead(disk::join);
        var queries =
                LongStream.rangeClosed(0, room)
                        .mapToObj(n -> stocks.state(key, TIMEOUT).toCompletableFuture())
                        .toList();
        try {
            await(
                    () ->
                            assertThat(queries)
                                    .anyMatch(
                                            query ->
                                                    String.valueOf(query.getNow(null))
                                                            .contains("reads from disk")));
        } finally {
            disk.complete(null);
        }

        assertThat(done(queries.get(0))).isZero();
        queries.forEach(CompletableFuture::join);
    }

    @Test
    void afterAFailedReadTheSessionRetriesItsCommand() {
        failRead(1);

        assertThat(done(add("retried"))).isOne();
        assertThat(epochNow()).isGreaterThan(epoch);
    }

    @Test
    void aLeaderWhoseReadNeverReturnsIsReplaced() {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        AtomicInteger reads = new AtomicInteger();
        beforeRead(
                () -> {
                    if (reads.incrementAndGet() == 1) disk.join();
                });
        try {
            assertThat(entry(add("hung")).epoch()).isGreaterThan(epoch);
        } finally {
            disk.complete(null);
        }
    }

    @Test
    void aFailedReadParksNoMessage() {
        done(add("tea"));
        moveToDisk();
        failRead(2);

        done(orders.submit(new Order.Place("for tea", "tea", 1), TIMEOUT));
        awaitTimersAndOutboxes();

        assertThat(done(orders.state("for tea", TIMEOUT)).status()).isEqualTo(Order.Status.FILLED);
        assertThat(epochNow()).isGreaterThan(epoch);
    }

    @Test
    void aFailedReadPostponesNoTimer() {
        var alarms = host.entities(Alarm.class);
        done(alarms.submit(new Alarm.Arm("unread"), TIMEOUT));
        try (CapturedLog log = new CapturedLog("io.ringfence", Level.WARN)) {
            failRead(1);
            moveToDisk();
            alarm.mayRing = true;
            awaitTimersAndOutboxes();

            assertThat(log.text()).doesNotContain("alarm/unread");
        }
        assertThat(done(alarms.state("unread", TIMEOUT))).isOne();
        assertThat(status().last().epoch()).isGreaterThan(epoch);
    }

    @Test
    void aQueryWhoseReadFailsIsRetriedOrNotServed() {
        done(add("asked"));
        moveToDisk();
        beforeRead(
                () -> {
                    throw new StateUnavailable("a bad sector");
                });
        assertThat(
                        stocks.state("asked", Consistency.LOCAL, Duration.ofSeconds(1))
                                .toCompletableFuture()
                                .join())
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        o -> assertThat(o.rejection()).isInstanceOf(Rejection.NotServing.class));

        failRead(1);

        assertThat(done(stocks.state("asked", TIMEOUT))).isOne();
        assertThat(epochNow()).isEqualTo(epoch);
    }
}
