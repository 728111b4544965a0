package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Change;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.Outcome;
import io.ringfence.api.Partitioned;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.entities.Notes.Note;
import io.ringfence.entity.EntityClient;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.memory.MemoryBudget;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two partitions of entities on one node, at the limits of sessions, outboxes, watches and timers.
 */
@Tag("ci")
class EntityLimitsTest {
    /** Each partition has 4 MiB of timers, and keeps about 3,000 small changes. */
    private static final String SETTINGS =
            "ringfence { heap.budget = 32 MiB, outbox.size = 64 KiB }";

    private static final long TIMER_BYTES_MAX = 4 << 20;
    private static final int TIMERS_EACH = 200;
    private static final String LONG_NAME = "t".repeat(200);
    private static final Group<?, ?, ?> GROUP =
            Group.of("notes", new Notes()).withPartitions(2).withVoters("r1");
    private static final Group<?, Notes.Command, String> BOARD =
            Group.of("board", new Board()).withPartitions(2).withVoters("r1");
    private static final CompletableFuture<Void> RECEIVER = new CompletableFuture<>();
    private static final AtomicInteger RECEIVED = new AtomicInteger();

    @TempDir static Path root;
    private static ReplicaHost<?, ?> host;
    private static EntityClient<Note, Notes.Command, String> notes;

    /** Takes the commands of {@link Notes}, but has its timers in the heap. */
    static final class Board implements Partitioned<Integer, Notes.Command, String, String> {
        @Override
        public String key(Notes.Command command) {
            return "note/" + command.id();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<String, String> decide(
                Integer none, Context context, Notes.Command command) {
            if (command instanceof Notes.Forward c) return send(c.message()).reply("ok");
            Effects all = Effects.NONE;
            for (int i = 0; i < TIMERS_EACH; i++) {
                String timer = command.id() + LONG_NAME + i;
                all =
                        command instanceof Notes.Remind
                                ? all.schedule(timer, context.time().plus(Duration.ofDays(1)))
                                : all.cancel(timer);
            }
            return all.reply("ok");
        }

        @Override
        public Integer apply(Integer none, String event) {
            return none;
        }
    }

    @BeforeAll
    static void start() throws InterruptedException {
        var rows =
                EntityOutbox.each(
                        "rows",
                        Notes.Written.class,
                        (id, next) -> {
                            RECEIVER.get();
                            RECEIVED.incrementAndGet();
                            return Optional.empty();
                        });
        host =
                TestHosts.alone(
                                GROUP,
                                root,
                                ConfigFactory.parseString(SETTINGS)
                                        .withFallback(TestSettings.PARTITIONS))
                        .withGroup(BOARD)
                        .withOutbox(GROUP, rows)
                        .start();
        notes = host.entities(Notes.class);
        for (int p = 0; p < 2; p++) done(notes.submit(new Notes.Refuse(key(p, "first")), TIMEOUT));
    }

    @AfterAll
    static void stop() {
        host.close();
    }

    /** A key with that prefix in that partition. */
    private static String key(int partition, String prefix) {
        return Stream.iterate(prefix, key -> key + "x")
                .filter(key -> Partition.of("note/" + key, 2) == partition)
                .findFirst()
                .orElseThrow();
    }

    private static PendingEffects effects(int partition) {
        return effects(GROUP, partition).pending();
    }

    private static GroupEffects effects(Group<?, ?, ?> group, int partition) {
        return context(group, partition).effects();
    }

    private static GroupContext context(Group<?, ?, ?> group, int partition) {
        var replica =
                Internals.of(host.partitioned(group)).current().orElseThrow().replica(partition);
        return Contexts.of(replica.orElseThrow());
    }

    private static <T> List<T> allDone(
            int count, IntFunction<CompletionStage<Outcome<T>>> request) {
        return IntStream.range(0, count).mapToObj(request).toList().stream()
                .map(TestMember::done)
                .toList();
    }

    private static Rejection rejection(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Outcome.Rejected<?>) outcome).rejection();
    }

    @Test
    void repeatedWaitsOnLargeEntitiesGetNoCommandRejected() {
        String large = key(0, "large");
        done(notes.submit(new Notes.Write(large, Notes.text(3_000)), TIMEOUT));

        var retries =
                IntStream.range(0, 300)
                        .mapToObj(
                                n ->
                                        notes.submitAndAwait(
                                                new Notes.Refuse(large), TIMEOUT, any -> true))
                        .toList();

        assertThat(allDone(100, n -> notes.submit(new Notes.Write("other" + n, "a"), TIMEOUT)))
                .containsOnly("ok");
        assertThat(retries).map(TestMember::done).allMatch(note -> note.text().length() == 3_000);
    }

    @Test
    void moreCommandsThanASessionRemembersWaitForTheirNumbers() {
        Notes.Command command = new Notes.Refuse("many");

        assertThat(allDone(1_500, n -> notes.submit(command, TIMEOUT))).containsOnly("refused");
    }

    @Test
    void publishedEventsWaitOutsideTheHeapBeyondTheLimitOfAnOutbox() {
        Notes.Command row = new Notes.Publish(key(0, "row"), "rows");

        assertThat(allDone(600, n -> notes.submit(row, TIMEOUT))).containsOnly("ok");

        assertThat(effects(0).outbox("rows").sizeBytes()).isZero();
        RECEIVER.complete(null);
        await(() -> assertThat(RECEIVED).hasValue(600));
    }

    @Test
    void anOutboxHoldsTheEventAndTheKeyButNotTheState() throws InterruptedException {
        String customer = key(1, "customer");
        done(notes.submit(new Notes.Write(customer, "address " + Notes.text(4_000)), TIMEOUT));

        var published =
                notes.submit(new Notes.Publish(customer, "unhandled"), TIMEOUT)
                        .toCompletableFuture()
                        .join();

        FeedReader reader =
                FeedReader.await(
                        context(GROUP, 1), ((Outcome.Done<String>) published).at().index());
        assertThat(
                        reader.after(
                                        reader.feed().consumer("unhandled").orElseThrow(),
                                        EventId.ZERO)
                                .next()
                                .event()
                                .event()
                                .utf8())
                .contains("note/" + customer)
                .doesNotContain("address")
                .hasSizeLessThan(50);
    }

    /** The consumer takes nothing, while the others write several times what the node keeps. */
    @Test
    void theWritesToOtherEntitiesDoNotEndAWatch() {
        String watched = key(0, "watched");
        String other = key(0, "busy");
        var stream = notes.watch(watched).runWith(Sink.queue(), host.system());
        assertThat(stream.pull().toCompletableFuture().join()).isPresent();

        for (int round = 0; round < 12; round++) {
            allDone(
                    1_000,
                    n ->
                            notes.submit(
                                    new Notes.Write(n % 100 == 0 ? watched : other, "a"), TIMEOUT));
        }

        for (int n = 0; n < 120; n++) {
            assertThat(stream.pull().toCompletableFuture().join().map(Change::what))
                    .contains(new Note("a", n % 9 + 1));
        }
        stream.cancel();
    }

    /** The sender's own partition has no timers. */
    @Test
    void messagesDoNotTakeTheTimersOfAPartitionFarPastTheirLimit() {
        var board = host.partitioned(BOARD);
        int orders = 0;
        Outcome<String> outcome;
        do {
            outcome = board.submit(order(orders++), TIMEOUT).toCompletableFuture().join();
            await(() -> assertThat(effects(BOARD, 0).pending().outbox("to.1").isEmpty()).isTrue());
        } while (outcome instanceof Outcome.Done
                && effects(BOARD, 1).pending().timerBytes() < 2 * TIMER_BYTES_MAX);
        long bytes = effects(BOARD, 1).pending().timerBytes();
        allDone(orders, n -> board.submit(new Notes.Delete(order(n).message().id()), TIMEOUT));

        assertThat(bytes).isBetween(TIMER_BYTES_MAX - 1_000, TIMER_BYTES_MAX + 150_000);
        assertThat(rejection(outcome))
                .matches(Rejection::full)
                .asString()
                .contains("the timers are full");
        await(() -> done(board.submit(order(0), TIMEOUT)));
    }

    private static Notes.Forward order(int number) {
        return new Notes.Forward(
                key(0, "order"),
                new Notes.Remind(key(1, "reminded" + number), LONG_NAME, TIMERS_EACH));
    }

    @Test
    void theTimersOfEntitiesDoNotCountTowardsThatLimit() {
        long each = TIMERS_EACH * new ScheduledTimer(LONG_NAME, 0).sizeBytes();
        int orders = (int) (TIMER_BYTES_MAX / each) + 2;

        allDone(orders, n -> notes.submit(order(n), TIMEOUT));

        await(
                () ->
                        assertThat(effects(GROUP, 1).status().timers())
                                .isEqualTo((long) orders * TIMERS_EACH));
        assertThat(effects(1).timerBytes()).isZero();
        allDone(orders, n -> notes.submit(new Notes.Delete(order(n).message().id()), TIMEOUT));
    }

    /** Each timer repeats the entity's key in the heap, but not in the log. */
    @Test
    void manyTimersOfLongKeysSlowWritesAndStayWithinTheBudget() {
        IntFunction<String> id = n -> key(0, "k".repeat(480) + n);
        var replica =
                Internals.of(host.partitioned(GROUP))
                        .current()
                        .orElseThrow()
                        .replica(0)
                        .orElseThrow();
        GroupContext shared = Contexts.of(replica);
        LongAccumulator peakBytes = new LongAccumulator(Math::max, 0);

        for (boolean schedules : List.of(true, false)) {
            for (int n = 0; n < 24; n++) {
                String note = id.apply(n);
                var command = schedules ? new Notes.Remind(note, "t", 500) : new Notes.Drop(note);
                done(notes.submit(command, TIMEOUT));
                Object state = shared.published().state().orElseThrow().state();
                peakBytes.accumulate(((EntityMap) state).heapBytes());
            }
        }

        assertThat(peakBytes.get()).isLessThan(shared.budget().bytes(MemoryBudget.Buffer.LOG));
        await(() -> assertThat(effects(GROUP, 0).status().timers()).isZero());
    }

    @Test
    void anEntityWithManyTimersIsDeletedWithThemAlone() {
        String id = key(0, "k".repeat(200));
        String neighbour = key(0, id + "#a");
        done(notes.submit(new Notes.Remind(neighbour, "t", 1), TIMEOUT));
        for (int n = 0; n < 9; n++) done(notes.submit(new Notes.Remind(id, n + "-", 100), TIMEOUT));

        done(notes.submit(new Notes.Delete(id), TIMEOUT));

        await(() -> assertThat(effects(GROUP, 0).status().timers()).isOne());
        done(notes.submit(new Notes.Delete(neighbour), TIMEOUT));
        await(() -> assertThat(effects(GROUP, 0).status().timers()).isZero());
    }
}
