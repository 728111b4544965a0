package io.ringfence.protocol.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.effects.ScheduledTimer;
import io.ringfence.protocol.session.EffectsLimits;
import org.junit.jupiter.api.Test;

/** The limits for all timers and all outboxes of a group. */
class EffectsLimitsTest {
    @Test
    void theOutboxesHaveOneLimitTogetherAndAHandlerCanStillDrainThem() {
        EffectsFixture group = new EffectsFixture(new EffectsLimits(700, 1_000, Long.MAX_VALUE));
        group.submit("publish a", "publish b", "publish c", "publish d");

        assertThat(group.submit("publish e").refusal().orElseThrow())
                .contains("the outboxes are full", "the limit is 1000 bytes");
        assertThat(group.acknowledge("a", group.oldest("a"), "publish b").rejections()).isEmpty();
        group.acknowledge("b", group.oldest("b"), "");
        assertThat(group.submit("publish e").refusal()).isEmpty();
    }

    @Test
    void fullTimersCanBeMovedFiredAndCancelledButNotAdded() {
        EffectsFixture group = new EffectsFixture(new EffectsLimits(700, 1_000, 400));
        group.submit("schedule a 9000", "schedule schedule-c-9000 100", "schedule split 100");

        assertThat(group.submit("schedule b 9000").rejections())
                .singleElement()
                .matches(Rejection::full)
                .asString()
                .contains("the timers are full: 3 timers take 522 bytes");
        assertThat(group.submit("schedule a 8000").rejections()).isEmpty();
        assertThat(group.after(100).fired()).containsExactly("schedule-c-9000");

        group.submit("cancel a").after(1_000);
        assertThat(group.pending().timers())
                .extracting(ScheduledTimer::key)
                .containsExactly("c", "left", "right");
        assertThat(group.pending().timerBytes()).isEqualTo(500);
    }

    @Test
    void onlySoManyOutboxesContainEvents() {
        EffectsFixture group = new EffectsFixture();
        for (int i = 0; i < EffectsLimits.OUTBOXES_MAX; i++) group.submit("publish o" + i).commit();

        assertThat(group.submit("publish new").refusal().orElseThrow())
                .contains("at most 256 outboxes");
        assertThat(group.submit("publish o1").refusal()).isEmpty();
        group.acknowledge("o0", group.oldest("o0"), "");
        assertThat(group.submit("publish new").refusal()).isEmpty();
    }
}
