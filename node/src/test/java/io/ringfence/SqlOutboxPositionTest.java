package io.ringfence;

import static ch.qos.logback.classic.Level.WARN;
import static io.ringfence.Alarms.publish;
import static io.ringfence.TestMember.done;
import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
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

    @TempDir private static Path data;
    private static ReadModel model;

    @AutoClose final CapturedLog log = new CapturedLog("io.ringfence.internal.delivery", WARN);
    private final Disk disk = Disk.empty();
    private AlarmNode live;

    @BeforeAll
    static void startDatabase() throws InterruptedException {
        model = new ReadModel(data);
    }

    @BeforeEach
    void start() {
        model.execute("TRUNCATE events; DROP TABLE IF EXISTS ringfence_outbox_position");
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
