package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Round;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replicated clock runs at the rate of a majority of the clocks, whatever the delays. */
class LeaderClockRateTest {
    private static final long HEARTBEAT_MILLIS = 100;

    /** Chrony corrects a clock by 8.3%. The clocks here count whole milliseconds. */
    private static final int SLEW_PERCENT = 8;

    private final LeaderFixture leader = LeaderFixture.fencing("");
    private final Clocks r2 = new Clocks();
    private final Clocks r3 = new Clocks();
    private final Map<ReplicaId, Clocks> up = new TreeMap<>(Map.of(R2, r2, R3, r3));
    private long realMillis = time();
    private int leaderPercent;

    private final class Clocks {
        long nowMillis = 77_000;
        long wallMillis = time();
        int percent;
    }

    @BeforeEach
    void serve() {
        for (ReplicaId each : List.of(R1, R2, R3)) {
            leader.opened(asVoter(each), "0/0", Program.OLDEST);
        }
        pass(1_000);
        assertThat(leader.replication().log().format()).isEqualTo(Feature.OLDEST_FORMAT);
    }

    private long time() {
        return LeaderRules.timeMillis(leader.state());
    }

    private long steadyAheadMillis() {
        return time() - leader.replication().log().stepsMillis() - realMillis;
    }

    private void pass(long millis) {
        pass(millis, 0);
    }

    /** The followers read their clocks {@code delayMillis} before their responses arrive. */
    private void pass(long millis, long delayMillis) {
        for (long passed = 0; passed < millis; passed += HEARTBEAT_MILLIS) {
            realMillis += HEARTBEAT_MILLIS;
            leader.after(HEARTBEAT_MILLIS + leaderPercent);
            leader.acknowledged(R1, leader.lastIndex());
            up.forEach((replica, clocks) -> respond(replica, clocks, delayMillis));
        }
    }

    private void respond(ReplicaId from, Clocks clocks, long delayMillis) {
        clocks.nowMillis += HEARTBEAT_MILLIS + clocks.percent;
        clocks.wallMillis += HEARTBEAT_MILLIS + clocks.percent;
        ClockReading reading =
                new ClockReading(
                        clocks.wallMillis - delayMillis,
                        OptionalLong.empty(),
                        clocks.nowMillis - delayMillis);
        acknowledge(from, reading, leader.state().clock().nowMillis() - delayMillis);
    }

    private void acknowledge(ReplicaId from, ClockReading reading, long sentMillis) {
        long before = time();
        leader.on(
                new Response.Appended(
                        asVoter(from),
                        Term.of(5),
                        leader.state().id(),
                        leader.progress(from).stream(),
                        Index.of(leader.lastIndex()),
                        Round.ZERO,
                        Report.NONE,
                        sentMillis,
                        Optional.of(reading),
                        HeapReading.ROOM));
        assertThat(time()).as("the replicated time never goes back").isGreaterThanOrEqualTo(before);
    }

    private void advanceFollowers(long millis) {
        for (Clocks each : up.values()) {
            each.nowMillis += millis;
            each.wallMillis += millis;
        }
    }

    private ClockReport report() {
        return ClockReport.of(leader.state()).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"8, 0", "-8, 0", "0, 8", "0, -8"})
    void oneWrongRateChangesNoLease(int ofLeader, int ofFollower) {
        leaderPercent = ofLeader;
        r2.percent = ofFollower;
        leader.wallJumps(-500L * ofLeader);

        for (int second = 0; second < 50; second++) {
            pass(1_000);
            assertThat(steadyAheadMillis()).isCloseTo(0, within(25L));
        }
        assertThat(leader.replication().log().stepsMillis()).isZero();
    }

    /** At once, the clock makes up for at most an eighth of a heartbeat interval. */
    @ParameterizedTest
    @CsvSource({"75, 2", "100, 4", "300, 20"})
    void aSlowLeaderFollowsTheMajorityAfterALateHeartbeat(int lateMillis, long lostMillis) {
        leaderPercent = -SLEW_PERCENT;
        pass(HEARTBEAT_MILLIS);
        long before = steadyAheadMillis();

        realMillis += lateMillis;
        leader.after(lateMillis + lateMillis * leaderPercent / 100);
        advanceFollowers(lateMillis);
        pass(HEARTBEAT_MILLIS);

        assertThat(steadyAheadMillis()).isCloseTo(before - lostMillis, within(1L));
    }

    @Test
    void ofTwoClocksTheSlowerOneCounts() {
        up.remove(R3);
        leaderPercent = SLEW_PERCENT;
        leader.wallJumps(-4_000);

        for (int second = 0; second < 50; second++) {
            pass(1_000);
            assertThat(steadyAheadMillis()).isCloseTo(0, within(125L));
        }
    }

    /** The acknowledgement of a snapshot has no round trip, so it measures no rate. */
    @Test
    void aVoterThatReturnsRepaysNothingThatAFastLeaderHasGained() {
        up.remove(R3);
        leaderPercent = SLEW_PERCENT;
        leader.wallJumps(-4_000);
        pass(5_000);
        long before = steadyAheadMillis();

        leader.opened(asVoter(R3), "0/0", Program.OLDEST);
        acknowledge(R3, new ClockReading(realMillis, OptionalLong.empty(), r3.nowMillis), 0);
        pass(HEARTBEAT_MILLIS);

        assertThat(steadyAheadMillis()).isCloseTo(before, within(10L));
    }

    @Test
    void aVoterThatKeptItsStreamWithoutAcknowledgingRepaysNothingEither() {
        up.remove(R3);
        leaderPercent = SLEW_PERCENT;
        leader.wallJumps(-4_000);
        for (int heartbeats = 0; heartbeats < 50; heartbeats++) {
            pass(HEARTBEAT_MILLIS);
            leader.mismatched(asVoter(R3), leader.lastIndex() + 1);
        }
        long before = steadyAheadMillis();

        acknowledge(R3, new ClockReading(realMillis, OptionalLong.empty(), r3.nowMillis), 0);
        pass(HEARTBEAT_MILLIS);

        assertThat(steadyAheadMillis()).isCloseTo(before, within(10L));
    }

    @Test
    void aClockThatWasFastEarlierFormsNoMajorityWithAFastLeader() {
        r2.percent = SLEW_PERCENT;
        r2.wallMillis -= 4_000;
        pass(50_000);
        r2.percent = 0;
        pass(20_000);
        leaderPercent = SLEW_PERCENT;

        pass(5_000);

        assertThat(steadyAheadMillis()).isCloseTo(0, within(25L));
    }

    @Test
    void aDelayThatGrowsAndShrinksLikeAWrongRateChangesNothing() {
        for (int step = -100; step <= 100; step++) {
            pass(HEARTBEAT_MILLIS, (long) SLEW_PERCENT * (100 - Math.abs(step)));
            assertThat(steadyAheadMillis()).isZero();
        }
    }

    @Test
    void theTimeThatASuspendedLeaderMissedIsAStep() {
        advanceFollowers(2_000);

        pass(1_000);

        assertThat(steadyAheadMillis()).isZero();
        assertThat(leader.replication().log().stepsMillis()).isEqualTo(2_000);
    }

    @Test
    void aShortSuspensionIsNotTakenForASlowClock() {
        advanceFollowers(30);

        pass(HEARTBEAT_MILLIS);

        assertThat(steadyAheadMillis()).isZero();
    }

    @Test
    void aLeadShrinksByOnePercent() {
        leader.wallJumps(-4_000);
        up.values().forEach(each -> each.wallMillis -= 4_000);

        pass(100_000);
        assertThat(report().aheadMillis()).isCloseTo(3_000, within(10L));
        pass(400_000);
        assertThat(report().aheadMillis()).isZero();
    }

    @Test
    void oneClockThatIsBehindIsNoLeadWhileAnotherNodeIsDown() {
        up.remove(R3);
        r2.wallMillis -= 4_000;

        pass(10_000);

        assertThat(steadyAheadMillis()).isZero();
    }

    @Test
    void lateResponsesBlameNoClock() {
        pass(2_000, 5_000);
        assertThat(report().warnings()).isEmpty();

        r3.wallMillis -= 60_000;
        pass(2_000, 5_000);
        assertThat(report().warnings()).containsOnlyKeys("the clock of r3");
    }
}
