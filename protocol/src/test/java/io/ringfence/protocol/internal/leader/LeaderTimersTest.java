package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader fires timers, in virtual time. */
class LeaderTimersTest {
    private final EffectsFixture group = new EffectsFixture();

    @Test
    @DisplayName("timers T1: a timer fires at its time and not before, and nothing else is written")
    void aTimerFiresAtItsTime() {
        long idle = group.leader.lastIndex();
        assertThat(group.after(5_000).leader.lastIndex()).isEqualTo(idle);
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isEmpty();

        long due = group.submit("schedule a 3000").last().stampMillis() + 3_000;
        long scheduled = group.leader.lastIndex();
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).hasValue(due);
        assertThat(group.after(2_999).leader.lastIndex()).isEqualTo(scheduled);

        assertThat(group.after(1).fired()).containsExactly("a");
        assertThat(group.last().stampMillis()).isEqualTo(due);
        assertThat(group.after(5_000).leader.lastIndex()).isEqualTo(scheduled + 1);
    }

    @Test
    void timersFireInTheOrderOfTimeAndKey() {
        group.submit("schedule c 100", "schedule a 200", "schedule b 100").after(500);

        assertThat(group.fired()).containsExactly("b", "c", "a");
    }

    @Test
    @DisplayName("timers T3: a cancelled or replaced timer never fires")
    void aCancelledOrReplacedTimerNeverFires() {
        group.submit("schedule a 100", "schedule b 100", "cancel a", "schedule b 2000");

        assertThat(group.after(1_999).fired()).isEmpty();
        assertThat(group.after(5_000).fired()).containsExactly("b");
    }

    @ParameterizedTest
    @CsvSource({"99, cancel a", "100, timer a;cancel a"})
    @DisplayName("timers T3: a command at the deadline wins or loses, never both")
    void aCommandAtTheDeadlineWinsOrLoses(long millis, String events) {
        group.submit("schedule a 100");
        LeaderState.Clock clock = group.leader.state().clock();

        group.leader.on(
                List.of(
                        new Local.Tick(clock.nowMillis() + millis, clock.wallMillis() + millis, 0),
                        new Local.Propose(9, Payload.utf8("cancel a"))));

        assertThat(String.join(";", group.after(1_000).events()))
                .isEqualTo("schedule a 100;" + events);
    }

    @Test
    @DisplayName(
            "timers T4: a timer that fails is postponed by growing pauses, and the others fire")
    void aTimerThatFailsIsPostponed() {
        long due = group.submit("schedule fail 100", "schedule z 100").last().stampMillis() + 100;

        assertThat(group.after(100).fired()).containsExactly("z");
        assertThat(group.pending().timers())
                .containsExactly(new ScheduledTimer("fail", due + 1_000, 1));
        assertThat(group.after(1_000).pending().timers())
                .containsExactly(new ScheduledTimer("fail", due + 3_000, 2));
        assertThat(new ScheduledTimer("fail", 0, 70).postponed(0).atMillis()).isEqualTo(300_000);
    }

    @Test
    @DisplayName("timers T5: timers that schedule themselves for now starve no command")
    void timersThatScheduleThemselvesStarveNoCommand() {
        // More than the leader may have uncommitted, so time passes before all have fired.
        for (int i = 0; i < 30; i++) group.submit("schedule again" + i + " 100").commit();
        group.after(100).submit("first", "second");
        assertThat(group.events()).doesNotContain("first");

        for (int i = 0; i < 12; i++) group.after(5);

        assertThat(group.events()).containsSubsequence("first", "second");
        assertThat(group.fired()).hasSizeGreaterThan(60);
    }

    @Test
    @DisplayName("timers T5: timers wait for the local replica, which shares the leader's threads")
    void timersDoNotRunAheadOfTheLocalReplica() {
        for (int i = 0; i < 30; i++) group.submit("schedule t" + i + " 100").commit();
        LeaderFixture leader = group.leader.after(100);
        long last = leader.lastIndex();

        leader.acknowledged(R2, last).acknowledged(R3, last).after(1);

        assertThat(leader.commitIndex()).isEqualTo(last);
        assertThat(leader.lastIndex()).isEqualTo(last);
        assertThat(LeaderRules.wakeAtMillis(leader.state())).isEmpty();

        leader.acknowledged(R1, last);

        assertThat(LeaderRules.wakeAtMillis(leader.state())).isPresent();
        assertThat(leader.after(1).lastIndex()).isGreaterThan(last);
    }

    @Test
    @DisplayName("timers T5: a round of any length is no stall while its entries commit")
    void aLongRoundIsNoStall() {
        for (int i = 0; i < 200; i++) group.submit("schedule t" + i + " 100").commit();
        group.after(100).submit("waits");

        group.after(4 * LeaderFixture.SETTINGS.checkQuorumMillis());

        assertThat(group.leader.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(group.events()).as("the round is not over").doesNotContain("waits");
        assertThat(group.after(30_000).events()).endsWith("waits");
    }

    @Test
    void commandsWaitForABacklogUpToALimitAndAreRejectedWhenTheLeaderStepsDown() {
        for (int i = 0; i < 30; i++) group.submit("schedule t" + i + " 100").commit();
        group.after(100);
        for (int i = 0; i < LeaderFixture.SETTINGS.pendingEntriesMax(); i++) {
            assertThat(group.submit("waits").rejections()).isEmpty();
        }
        assertThat(group.submit("too many").rejections())
                .singleElement()
                .isInstanceOf(Rejection.Overloaded.class);

        group.leader.on(group.leader.fenced(R2, 9));

        assertThat(group.rejections())
                .hasSize(LeaderFixture.SETTINGS.pendingEntriesMax())
                .allMatch(Rejection.NotServing.class::isInstance);
    }

    @Test
    void anIdleGroupFiresATimerWhenTheClocksAreSteppedPastIt() {
        group.submit("schedule a 600000").commit().leader.wallJumps(3_600_000);

        group.after(1);

        assertThat(group.fired()).containsExactly("a");
    }
}
