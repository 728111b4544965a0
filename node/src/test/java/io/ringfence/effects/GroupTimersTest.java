package io.ringfence.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Timer;
import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.Alarms.Schedule;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Timers in a group of actors. */
class GroupTimersTest {
    private static final long HOUR_MILLIS = 3_600_000;

    @Test
    @DisplayName("timers T1: an idle leader wakes up for a timer, long before its next heartbeat")
    void anIdleLeaderWakesUpForATimer() {
        String sleepy =
                "ringfence.leader { heartbeat = 10 m, election-timeout = 1 h, check-quorum = 2 h }";
        try (AlarmNode node = AlarmNode.alone(Disk.empty(), sleepy)) {
            long due = System.currentTimeMillis() + 700;
            node.write(new Schedule("t", 1, due));

            // No request may wake the leader.
            node.await(() -> assertThat(node.machine.firedAtMillis).hasSize(1));
            assertThat(node.machine.firedAtMillis.element()).isGreaterThanOrEqualTo(due);
            node.await(() -> assertThat(node.counts().of("t")).isEqualTo(1));
        }
    }

    @Test
    @DisplayName(
            "timers T4, T6: a failing timer is postponed, and status and metrics count the timers")
    void aFailingTimerIsPostponedAndCounted() {
        try (AlarmNode node = AlarmNode.alone(Disk.empty(), "")) {
            node.machine.broken = true;
            node.write(new Schedule("later", 2, System.currentTimeMillis() + HOUR_MILLIS));
            node.write(new Schedule("x", 1, 0));
            node.write(new Schedule("y", 1, System.currentTimeMillis() - HOUR_MILLIS));

            node.await(() -> assertThat(node.counts().of("y")).isEqualTo(1));
            assertThat(node.status().effects().orElseThrow().timers()).isEqualTo(3);
            assertThat(node.meters.get("ringfence.timers").gauge().value()).isEqualTo(3);
            assertThat(node.meters.get("ringfence.timer.failures").counter().count()).isPositive();
            assertThat(node.meters.get("ringfence.timer.lateness").timer().count()).isEqualTo(1);

            node.machine.broken = false;
            node.await(() -> assertThat(node.counts().of("x")).isEqualTo(1));
        }
    }

    @Test
    void timersAndOutboxesAreRestoredFromASnapshot() {
        Disk disk = Disk.empty();
        try (AlarmNode node = AlarmNode.alone(disk, "")) {
            node.write(new Schedule("ü€😀", 3, System.currentTimeMillis() + HOUR_MILLIS / 2));
            node.write(Alarms.publish("out", "a", "b"));
            node.snapshot();
        }
        try (AlarmNode node = AlarmNode.alone(disk, "ringfence.clock-offset = 40 m")) {
            node.await(() -> assertThat(node.counts().of("ü")).isEqualTo(3));
            assertThat(node.outbox("out").events()).isEqualTo(2);
        }
    }

    @Test
    @Tag("ci")
    @DisplayName("timers T5: 100,000 timers that are due together cause no leader change")
    void manyTimersCauseNoLeaderChange() {
        String right =
                "ringfence.snapshots { every-entries = 50000, fingerprint-every-entries = 10000 }"
                        + ", ringfence.chunk-store.memory-chunk-bytes = 65536"
                        + ", ringfence.leader.retransmit = 1 s";
        String ahead = right + ", ringfence.clock-offset = 40 m";
        List<AlarmNode> nodes =
                new ArrayList<>(AlarmNode.three(replica -> replica.equals("r1") ? ahead : right));
        try {
            AlarmNode leader = nodes.get(0);
            long due = System.currentTimeMillis() + HOUR_MILLIS / 2;
            for (int i = 0; i < 50; i++) leader.write(new Schedule("t" + i + "-", 2_000, due));
            long epoch = leader.status().term();
            assertThat(leader.machine.firedAtMillis).as("with one clock ahead").isEmpty();

            // With a second clock ahead, all timers are due at once.
            nodes.set(2, nodes.get(2).restart(ahead, leader));
            leader.await(() -> assertThat(leader.machine.firedAtMillis).isNotEmpty());
            var note = nodes.get(1).group().submit(new Alarms.Note("after"), Duration.ofHours(1));
            awaitFired(leader, 100_000);
            Alarms.Counts seen =
                    assertThat(note).succeedsWithin(TestMember.TIMEOUT).actual().orElseThrow();

            assertThat(seen.of("t")).isEqualTo(100_000);
            assertThat(leader.status().term()).isEqualTo(epoch);
            assertThat(leader.machine.firedAtMillis).hasSize(100_000);
        } finally {
            AlarmNode.closeAll(nodes);
        }
    }

    /** Fails if the timers stop firing, but not if a busy machine fires them slowly. */
    private static void awaitFired(AlarmNode leader, int count) {
        Timer fired = leader.meters.get("ringfence.timer.lateness").timer();
        while (fired.count() < count) {
            long before = fired.count();
            leader.await(() -> assertThat(fired.count()).isGreaterThan(before));
        }
    }
}
