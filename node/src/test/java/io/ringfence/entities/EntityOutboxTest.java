package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.observation.ObservationRegistry;
import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.Entity;
import io.ringfence.internal.replica.delivery.EntityOutboxes;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.requests.MetadataTest.Tracer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The outboxes, dead letters, metadata and traces of entities. */
class EntityOutboxTest {
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Stock(), new Order(), new Diary())
                    .withPartitions(2)
                    .withVoters("r1");
    private static final List<String> SPANS = new CopyOnWriteArrayList<>();
    private static final List<String> CALLS = new CopyOnWriteArrayList<>();

    /** The keys whose next attempt fails. */
    private static final Set<String> FAILING = ConcurrentHashMap.newKeySet();

    private static final CountDownLatch SLOW = new CountDownLatch(1);

    @TempDir private static Path root;
    private static ReadModel model;
    private static ReplicaHost<?, ?> host;

    record Write(String diary, String outbox, String text) {}

    sealed interface Event {}

    record Written(String text) implements Event {}

    record Signed() implements Event {}

    /** Counts its events. It rejects the text "PS" while it is empty. */
    static final class Diary implements Entity<Integer, Write, Event, Boolean> {
        @Override
        public String name() {
            return "diary";
        }

        @Override
        public String key(Write command) {
            return command.diary();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<Event, Boolean> decide(Integer events, Context context, Write c) {
            if (c.text().startsWith("PS to ")) {
                return send(new Write(c.text().substring(6), c.outbox(), "PS")).reply(true);
            }
            if (c.text().equals("PS") && events == 0) throw new IllegalStateException("too early");
            return Decision.publish(c.outbox())
                    .persistAll(List.of(new Written(c.text()), new Signed()), true);
        }

        @Override
        public Integer apply(Integer events, Event event) {
            return events + 1;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        model = new ReadModel(root.resolve("model"));
        ObservationRegistry traces = ObservationRegistry.create();
        traces.observationConfig().observationHandler(new Tracer("r1", SPANS));
        var policy = DeliveryPolicy.DEFAULT.withConcurrencyByEntity(4).withAttempts(1);
        var byText = DeliveryPolicy.DEFAULT.withConcurrency(4, Written::text);
        host =
                TestHosts.alone(SHOP, root.resolve("r1"), TestSettings.PARTITIONS)
                        .withObservations(traces)
                        .withOutbox(
                                SHOP,
                                EntityOutbox.each(
                                        "orders",
                                        Order.Moved.class,
                                        (key, next) ->
                                                Optional.of(
                                                        new Write(
                                                                key,
                                                                "all",
                                                                next.event().to().name()))))
                        .withOutbox(
                                SHOP, EntityOutbox.each("all", Event.class, EntityOutboxTest::note))
                        .withOutbox(
                                SHOP,
                                EntityOutbox.each(
                                        "hooks", Written.class, policy, EntityOutboxTest::note))
                        .withOutbox(
                                SHOP,
                                EntityOutbox.each(
                                        "texts", Written.class, byText, EntityOutboxTest::note))
                        .withOutbox(
                                SHOP,
                                EntityOutbox.jdbc(
                                        "report",
                                        Written.class,
                                        model.source(),
                                        EntityOutboxTest::insert))
                        .start();
    }

    @AfterAll
    static void stop() {
        host.close();
        model.close();
    }

    private static Optional<Object> note(String key, Published<? extends Event> next)
            throws InterruptedException {
        if (FAILING.remove(key)) throw new IllegalStateException("no receiver");
        String text = next.event() instanceof Written e ? e.text() : "signed";
        if (text.equals("slow")) SLOW.await();
        if (text.equals("foreign")) return Optional.of("a command of no kind");
        CALLS.add(key + ":" + text + next.metadata().getOrDefault("user", ""));
        return Optional.empty();
    }

    private static void insert(Connection sql, String key, Published<Written> next)
            throws SQLException {
        try (PreparedStatement insert = sql.prepareStatement("INSERT INTO report VALUES (?)")) {
            insert.setString(1, key + ":" + next.event().text());
            insert.executeUpdate();
        }
        if (FAILING.remove(key)) throw new SQLException("after the insert");
    }

    private static void write(String diary, String outbox, String text) {
        done(host.entities(Diary.class).submit(new Write(diary, outbox, text), TIMEOUT));
    }

    private static void awaitCalls(String key, String... texts) {
        await(
                () ->
                        assertThat(CALLS)
                                .filteredOn(call -> call.startsWith(key + ":"))
                                .map(call -> call.substring(key.length() + 1))
                                .containsExactly(texts));
    }

    private static <T> Stream<T> all(CompletionStage<List<Outcome<T>>> outcomes) {
        return outcomes.toCompletableFuture().join().stream().map(Outcome::orElseThrow);
    }

    private static void awaitDelivered(String outbox, long deadLetters) {
        await(
                () -> {
                    List<OutboxStatus> found =
                            all(host.partitioned(SHOP).outboxes(TIMEOUT))
                                    .flatMap(List::stream)
                                    .filter(each -> each.name().equals(outbox))
                                    .toList();
                    assertThat(found).allMatch(each -> each.events() == 0);
                    assertThat(found.stream().mapToLong(OutboxStatus::deadLetters).sum())
                            .isEqualTo(deadLetters);
                });
    }

    private static void retryTwoAndDropOne(String outbox) {
        assertThat(
                        all(host.partitioned(SHOP).retryDeadLetters(outbox, TIMEOUT))
                                .reduce(0L, Long::sum))
                .isEqualTo(2);
        awaitDelivered(outbox, 1);
        assertThat(
                        all(host.partitioned(SHOP).dropDeadLetters(outbox, TIMEOUT))
                                .reduce(0L, Long::sum))
                .isOne();
        awaitDelivered(outbox, 0);
    }

    @Test
    void aHandlerGetsOnlyItsTypeAndMayCommandAnotherKind() {
        write("of another kind", "orders", "ignored");
        List<String> keys = List.of("a/1", "a/2", "a/3", "a/4");
        for (String key : keys) {
            done(host.entities(Order.class).submit(new Order.Place(key, "tea", 1), TIMEOUT));
        }

        awaitDelivered("orders", 0);
        for (String key : keys) awaitCalls(key, "REFUSED", "signed");
        awaitCalls("of another kind");
    }

    @Test
    void metadataAndTheTraceFollowMessagesAndHandlers() {
        Tracer.TRACE.set("t");
        try {
            done(
                    host.entities(Order.class)
                            .submitAndAwait(
                                    new Order.Place("traced", "tea", 1),
                                    Map.of("user", " by ann"),
                                    TIMEOUT,
                                    order -> order.status() == Order.Status.REFUSED));
        } finally {
            Tracer.TRACE.remove();
        }

        awaitCalls("traced", "REFUSED by ann", "signed by ann");
        assertThat(SPANS)
                .contains(
                        "t submit Place on r1",
                        "t decide Place on r1",
                        "t decide Take on r1",
                        "t decide Move on r1",
                        "t deliver orders on r1",
                        "t decide Write on r1");
    }

    @Test
    void aSlowCallHoldsUpOnlyItsEntityOrThePolicysOwnKey() {
        write("held", "hooks", "slow");
        write("held", "hooks", "second");
        write("passed", "texts", "slow");
        write("passed", "texts", "second");
        for (int i = 0; i < 8; i++) write("free-" + i, "hooks", "quick");

        for (int i = 0; i < 8; i++) awaitCalls("free-" + i, "quick");
        awaitCalls("passed", "second");
        SLOW.countDown();
        awaitCalls("held", "slow", "second");
    }

    @Test
    void deadLettersAreRetriedAndDropped() {
        FAILING.add("unlucky");
        write("unlucky", "hooks", "late");
        write("hopeless", "hooks", "foreign");
        awaitDelivered("hooks", 2);

        retryTwoAndDropOne("hooks");

        awaitCalls("unlucky", "late");
    }

    @Test
    void parkedMessagesAreRetriedAndDropped() {
        write("sender", "texts", "PS to ann");
        write("sender", "texts", "PS to bob");
        awaitDelivered(Envelope.PARKED, 2);
        write("ann", "texts", "first");
        awaitCalls("ann", "first");

        retryTwoAndDropOne(Envelope.PARKED);

        awaitCalls("ann", "first", "PS");
        assertThat(done(host.entities(Diary.class).state("bob", TIMEOUT))).isZero();
    }

    @Test
    void aReadModelGetsEachEventOfItsTypeOnce() throws SQLException {
        try (Connection sql = model.source().getConnection();
                Statement statement = sql.createStatement()) {
            statement.execute("CREATE TABLE report (line TEXT)");
            FAILING.add("y");
            for (String key : List.of("x", "y", "z", "y")) write(key, "report", "t");
            awaitDelivered("report", 0);

            try (ResultSet lines =
                    statement.executeQuery(
                            "SELECT string_agg(line, ' ' ORDER BY line) FROM report")) {
                assertThat(lines.next()).isTrue();
                assertThat(lines.getString(1)).isEqualTo("x:t y:t y:t z:t");
            }
        }
    }

    /** The machine of the setup lacks the kind here, as it lacks the stored defaults of Kotlin. */
    @Test
    void eventsAreDecodedByTheMachineOfTheReplica() throws Exception {
        List<Object> seen = new CopyOnWriteArrayList<>();
        byte[] json = "{\"Signed\":{}}".getBytes(StandardCharsets.UTF_8);
        var stored =
                new Published<>(
                        EntryId.of(1, 1),
                        0,
                        Instant.EPOCH,
                        new EntityEvent("diary/d", json, EntityEvent.Write.NONE, new byte[0]),
                        "",
                        Map.of());
        var each =
                bound(
                        EntityOutbox.each(
                                "own", Object.class, (key, next) -> Optional.of(next.event())));
        var jdbc =
                bound(
                        EntityOutbox.jdbc(
                                "own",
                                Object.class,
                                model.source(),
                                (sql, key, next) -> seen.add(next.event())));

        ((Outbox.Each<EntityEvent, Object>) each).handler().handle(stored).ifPresent(seen::add);
        ((Outbox.Batches<EntityEvent, Object>) jdbc).handler().handle("own", List.of(stored));

        assertThat(seen).containsExactly(new Signed(), new Signed());
    }

    private static Outbox<EntityEvent, Object> bound(EntityOutbox<?> handler) {
        return EntityOutboxes.bound(
                EntityOutboxes.of(handler, EntityMachine.of(List.of(new Stock()))),
                new EventSourcedMachine<>(EntityMachine.of(List.of(new Diary()))));
    }

    @Test
    void aForeignTypeOrGroupIsRefusedAtSetup() {
        ReplicaSetup<?, ?> setup = ReplicaSetup.of(SHOP, root);
        var commands = EntityOutbox.each("mail", Write.class, (key, next) -> Optional.empty());
        var events = EntityOutbox.each("mail", Written.class, EntityOutboxTest::note);

        assertThatThrownBy(() -> setup.withOutbox(SHOP, commands))
                .hasMessageContaining(
                        "Write, which is not an event of the kinds diary, order, stock");
        assertThatThrownBy(() -> setup.withOutbox(Group.of("other", new Diary()), events))
                .hasMessageContaining("no group of entities named other");
        assertThatThrownBy(() -> setup.withOutbox(SHOP, events).withOutbox(SHOP, events))
                .hasMessageContaining("already has a handler");
    }
}
