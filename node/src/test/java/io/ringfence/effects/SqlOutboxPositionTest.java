package io.ringfence.effects;

import static ch.qos.logback.classic.Level.WARN;
import static io.ringfence.Alarms.publish;
import static io.ringfence.TestMember.done;
import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.CapturedLog;
import io.ringfence.Disk;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Read models that go back in time, or that two groups share. */
@Tag("ci")
class SqlOutboxPositionTest {
    private static final String OUT = "out";
    private static final String EAST = "currentSchema=east,public";
    private static final String WEST = "currentSchema=%22West's%22,public&preferQueryMode=simple";

    @TempDir private static Path data;
    private static ReadModel model;

    @AutoClose
    final CapturedLog log = new CapturedLog("io.ringfence.internal.replica.delivery", WARN);

    private final Disk disk = Disk.empty();
    private AlarmNode live;

    @BeforeAll
    static void startDatabase() throws InterruptedException {
        model = new ReadModel(data);
    }

    @BeforeEach
    void start() {
        model.execute(
                """
                TRUNCATE events; DROP TABLE IF EXISTS ringfence_outbox_position;
                DROP SCHEMA IF EXISTS east, "West's" CASCADE;
                CREATE SCHEMA east CREATE TABLE events (n BIGSERIAL, event TEXT);
                CREATE SCHEMA "West's" CREATE TABLE events (n BIGSERIAL, event TEXT)
                """);
        live = AlarmNode.alone(disk, "");
    }

    @AfterEach
    void stop() {
        live.close();
    }

    @AfterAll
    static void stopDatabase() {
        model.close();
    }

    private static void deliver(AlarmNode node) {
        node.deliver(Outbox.jdbcBatches(OUT, model.source(), ReadModel::insert));
    }

    private static Registration deliver(AlarmNode node, String parameters) {
        return node.deliver(Outbox.jdbcBatches(OUT, model.source(parameters), ReadModel::insert));
    }

    private static List<String> events(String schema) {
        return model.strings("SELECT event FROM \"" + schema + "\".events ORDER BY n");
    }

    private void written(String... events) {
        live.write(publish(OUT, events));
        live.awaitDelivered(OUT);
    }

    @Test
    void aNewLeaderNoticesAGapAfterARestartFromASnapshot() {
        deliver(live);
        written("a");
        Runnable restore = model.backUp();
        written("lost");
        long at = done(live.group().snapshot(TIMEOUT)).index().value();
        live.await(
                () ->
                        assertThat(live.status().snapshot().index().value())
                                .isGreaterThanOrEqualTo(at));
        live.close();
        restore.run();

        live = AlarmNode.alone(disk, "");
        deliver(live);

        live.awaitStopped(OUT, "gap");
        done(live.group().acceptPosition(OUT, TIMEOUT));
        done(live.group().newEpoch(TIMEOUT));
        written("b");
        assertThat(model.events()).containsExactly("a", "b");
    }

    @Test
    void aSecondGroupOfTheSameNameStopsAndTheFirstLosesNothing() {
        deliver(live);
        written("a");
        try (AlarmNode staging = AlarmNode.alone(Disk.empty(), "")) {
            for (int i = 0; i < 8; i++) staging.write(publish(OUT, "staging"));
            deliver(staging);

            staging.awaitStopped(OUT, "foreign");
            written("b");
            assertThat(model.events()).containsExactly("a", "b");
            assertThat(staging.outbox(OUT).events()).isEqualTo(8);
            assertThat(log.text()).contains("has stopped", "another group of this name");
        }
    }

    @Test
    void aNewGroupTakesOverAPositionThatIsAheadWithoutDroppingAnEvent() {
        for (int i = 0; i < 5; i++) live.write(new Alarms.Note("n"));
        deliver(live);
        written("a");
        try (AlarmNode next = AlarmNode.alone(Disk.empty(), "")) {
            next.write(publish(OUT, "next"));
            deliver(next);
            next.awaitStopped(OUT, "foreign");

            done(next.group().acceptPosition(OUT, TIMEOUT));

            next.awaitDelivered(OUT);
            live.write(publish(OUT, "b"));
            live.awaitStopped(OUT, "foreign");
            assertThat(model.events()).containsExactly("a", "next");
        }
    }

    /** Such a group advances the position, and leaves the row of the owner alone. */
    @Test
    void aGroupOfAnEarlierBuildThatMovesThePositionMakesNoEventADuplicate() {
        deliver(live);
        written("a");
        model.execute(
                "UPDATE ringfence_outbox_position SET idx = idx + 100, time_millis = time_millis"
                        + " + 3600000 WHERE name = 'counter/out'");

        live.write(publish(OUT, "b"));

        live.awaitStopped(OUT, "foreign");
        done(live.group().acceptPosition(OUT, TIMEOUT));
        live.awaitDelivered(OUT);
        assertThat(model.events()).containsExactly("a", "b");
    }

    @Test
    void aPositionWithoutAnOwnerContinuesInATableThatWeMayNotAlter() {
        List<Published<String>> old = new CopyOnWriteArrayList<>();
        Registration earlier = live.deliver(Outbox.batches(OUT, (group, all) -> old.addAll(all)));
        written("a");
        earlier.close();
        EntryId at = old.get(0).id();
        model.execute(
                """
                CREATE TABLE ringfence_outbox_position (name VARCHAR(255) PRIMARY KEY,
                  epoch BIGINT NOT NULL CHECK (epoch >= 0), idx BIGINT NOT NULL CHECK (idx >= 0),
                  position INT NOT NULL, time_millis BIGINT NOT NULL);
                INSERT INTO ringfence_outbox_position VALUES ('counter/out', %s, %s, 0, %s);
                CREATE ROLE restricted LOGIN PASSWORD 'restricted';
                GRANT SELECT, INSERT, UPDATE ON ringfence_outbox_position, events TO restricted;
                GRANT USAGE ON events_n_seq TO restricted
                """
                        .formatted(
                                at.epoch().value(),
                                at.index().value(),
                                old.get(0).time().toEpochMilli()));
        try (AlarmNode staging = AlarmNode.alone(Disk.empty(), "")) {
            deliver(staging);
            staging.awaitStopped(OUT, "foreign");
        }
        PGSimpleDataSource restricted = model.source(model.port());
        restricted.setUser("restricted");
        restricted.setPassword("restricted");

        live.deliver(Outbox.jdbcBatches(OUT, restricted, ReadModel::insert));

        written("b");
        assertThat(model.events()).containsExactly("b");
    }

    @Test
    void aServiceInAnotherSchemaHasItsOwnPosition() {
        deliver(live);
        written("a");
        try (AlarmNode west = AlarmNode.alone(Disk.empty(), "")) {
            west.write(publish(OUT, "west"));
            deliver(west, WEST);
            west.awaitDelivered(OUT);
        }
        written("b");

        assertThat(model.events()).containsExactly("a", "b");
        assertThat(events("West's")).containsExactly("west");
    }

    @Test
    void aPositionThatAnEarlierBuildHasLeftInALaterSchemaStaysTheServicesOwn() {
        Registration earlier = deliver(live, "currentSchema=public");
        written("a");
        earlier.close();
        model.execute("ALTER TABLE ringfence_outbox_position DROP IF EXISTS created_in");

        deliver(live, EAST);
        live.deliver(Outbox.jdbcBatches("added", model.source(EAST), ReadModel::insert));
        written("b");
        live.write(publish("added", "c"));
        live.awaitDelivered("added");
        try (AlarmNode other = AlarmNode.alone(Disk.empty(), "")) {
            other.write(publish(OUT, "other"));
            Registration copy = deliver(other, EAST);
            other.awaitStopped(OUT, "foreign");
            copy.close();
            deliver(other, WEST);
            other.awaitDelivered(OUT);
        }
        written("d");

        assertThat(events("east")).containsExactly("b", "c", "d");
        assertThat(events("West's")).containsExactly("other");
        // A node of the earlier build takes the first table on the path.
        assertThat(model.strings("SELECT to_regclass('east.ringfence_outbox_position')"))
                .containsOnlyNulls();
    }

    @Test
    void thePartitionsOfABlockedOutboxLeaveThePoolToTheApplication() throws Exception {
        ExecutorService partitions = Executors.newCachedThreadPool();
        try (HikariDataSource pool = new HikariDataSource();
                Connection operator = model.source().getConnection();
                Statement statement = operator.createStatement()) {
            pool.setDataSource(model.source());
            pool.setMaximumPoolSize(2);
            pool.setConnectionTimeout(2_000);
            var outbox =
                    (Outbox.Batches<String, ?>) Outbox.jdbcBatches(OUT, pool, ReadModel::insert);
            statement.execute("BEGIN; LOCK events");
            List<Future<?>> calls = new ArrayList<>();
            for (String group : List.of("shop-0", "shop-1", "shop-2")) {
                var event =
                        new Published<>(EntryId.of(1, 1), 0, Instant.EPOCH, group, "", Map.of());
                Callable<Void> call =
                        () -> {
                            outbox.handler().handle(group, List.of(event));
                            return null;
                        };
                calls.add(partitions.submit(call));
            }
            String waiting =
                    "SELECT pid FROM pg_locks WHERE relation = 'events'::regclass AND NOT granted";
            live.await(() -> assertThat(model.strings(waiting)).hasSize(1));

            try (Connection application = pool.getConnection()) {
                assertThat(application.isValid(0)).isTrue();
            }
            statement.execute("COMMIT");
            for (Future<?> each : calls) each.get();
            assertThat(model.events()).hasSize(3);
        } finally {
            partitions.shutdownNow();
        }
    }

    @Test
    void anAbandonedCallGivesUpItsShareOfThePool() {
        Semaphore stuck = new Semaphore(0);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(model.source());
            pool.setMaximumPoolSize(2);
            AtomicBoolean first = new AtomicBoolean(true);
            Outbox.SqlBatchHandler<String> handler =
                    (sql, events) -> {
                        if (first.getAndSet(false)) stuck.acquireUninterruptibly();
                        ReadModel.insert(sql, events);
                    };
            live.deliver(Outbox.jdbcBatches(OUT, pool, handler));
            live.write(publish(OUT, "a"));
            live.await(() -> assertThat(stuck.hasQueuedThreads()).isTrue());

            done(live.group().newEpoch(TIMEOUT));

            live.awaitDelivered(OUT);
            assertThat(model.events()).containsExactly("a");
        } finally {
            stuck.release();
        }
    }

    @Test
    void twoGroupsOfTheSameNameHaveDifferentKeys() {
        List<Published<String>> calls = new CopyOnWriteArrayList<>();
        try (AlarmNode other = AlarmNode.alone(Disk.empty(), "")) {
            for (AlarmNode node : List.of(live, other)) {
                node.write(publish(OUT, "a"));
                node.deliver(
                        Outbox.each(
                                OUT,
                                next -> {
                                    calls.add(next);
                                    return Optional.empty();
                                }));
                node.awaitDelivered(OUT);
            }
        }

        assertThat(calls).extracting(Published::origin).hasSize(2).doesNotHaveDuplicates();
        assertThat(calls).allMatch(next -> next.key().matches(next.id() + "\\.0-[0-9a-f]{16}"));
    }
}
