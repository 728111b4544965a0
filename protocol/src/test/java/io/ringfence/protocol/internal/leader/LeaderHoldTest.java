package io.ringfence.protocol.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.message.Local;
import org.junit.jupiter.api.Test;

/** A leader that waits for its turn on a crowded node. */
class LeaderHoldTest {
    private final EffectsFixture group = new EffectsFixture();

    private EffectsFixture hold() {
        group.leader.on(new Local.Hold());
        return group;
    }

    @Test
    void heldCommandsAreDecidedInOrderAtTheRelease() {
        assertThat(hold().submit("a", "b").events()).isEmpty();

        group.leader.on(new Local.Release());

        assertThat(group.submit("c").events()).containsExactly("a", "b", "c");
    }

    @Test
    void withoutAReleaseTheLeaderWakesAndDecidesThem() {
        hold().submit("a").after(DeferredRequests.HELD_MILLIS_MAX - 1);
        assertThat(hold().events()).isEmpty();
        assertThat(LeaderRules.wakeAtMillis(group.leader.state()))
                .hasValue(LeaderRules.timeMillis(group.leader.state()) + 1);

        assertThat(group.after(1).events()).containsExactly("a");
    }

    @Test
    void theAppendOfTheHeldCommandsCarriesTheCommitIndex() {
        group.submit("a").commit();

        hold().submit("b").leader.after(1);

        assertThat(group.leader.actions(LeaderAction.Send.class)).isEmpty();
    }

    @Test
    void aTimerFiresWhileCommandsAreHeld() {
        group.submit("schedule t 100");

        hold().submit("a").after(100);

        assertThat(group.fired()).containsExactly("t");
        assertThat(group.events()).doesNotContain("a");
    }
}
