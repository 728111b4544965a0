package io.ringfence.clocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ch.qos.logback.classic.Level;
import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.CapturedLog;
import io.ringfence.ClockStatus;
import io.ringfence.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group of three whose leader has a clock that is a month ahead. */
@Tag("ci")
class WrongClockTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String WARNING = "the clock of r1 is 30 days ahead of the agreed time";

    @AutoClose private final CapturedLog log = new CapturedLog("", Level.WARN);
    private List<AlarmNode> nodes = List.of();

    @BeforeEach
    void start() {
        String ahead = "ringfence.clock-offset = 30 d";
        nodes = AlarmNode.three(replica -> replica.equals("r1") ? ahead : "");
    }

    @AfterEach
    void stop() {
        AlarmNode.closeAll(nodes);
    }

    @Test
    void noTimerFiresAndTheClockIsNamed() {
        AlarmNode leader = nodes.get(0);
        long nextWeek = System.currentTimeMillis() + Duration.ofDays(7).toMillis();
        leader.write(new Alarms.Schedule("t", 1, nextWeek));

        AlarmNode follower = nodes.get(1);
        follower.await(
                () -> assertThat(clockAsSeenBy(follower).warnings()).containsExactly(WARNING));

        assertThat(leader.submit(new Alarms.Note("n")).orElseThrow().of("t")).isZero();
        assertThat(leader.status().effects().orElseThrow().timersLateMillis()).isZero();
        ClockStatus clock = clockAsSeenBy(follower);
        assertThat(clock.timeMillis())
                .isCloseTo(System.currentTimeMillis(), within(HOUR.toMillis()));
        // A majority is enough for the warning.
        follower.await(
                () ->
                        assertThat(clockAsSeenBy(follower).differenceMillis())
                                .containsOnlyKeys("r1", "r2", "r3"));
        assertThat(
                        leader.meters
                                .get("ringfence.peer.clock.difference")
                                .tag("peer", "r1")
                                .gauge()
                                .value())
                .isCloseTo((double) MONTH.toSeconds(), within((double) HOUR.toSeconds()));
        assertThat(leader.meters.get("ringfence.clock.ahead").gauge().value())
                .isCloseTo(0, within((double) HOUR.toSeconds()));
        assertThat(log.lines()).anyMatch(line -> line.contains(WARNING));
    }

    private static ClockStatus clockAsSeenBy(AlarmNode node) {
        List<ReplicaStatus> all = node.cluster();
        assertThat(all.get(0).clock()).as("the clocks in the status of r1").isPresent();
        return all.get(0).clock().orElseThrow();
    }
}
