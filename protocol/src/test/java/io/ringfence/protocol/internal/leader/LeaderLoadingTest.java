package io.ringfence.protocol.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A leader whose state is partly on disk. */
class LeaderLoadingTest {
    private final EffectsFixture group = new EffectsFixture();

    private void assertWaitsUntilLoaded() {
        int decided = group.events().size();
        assertThat(group.after(20_000).events()).hasSize(decided);
        assertThat(LeaderRules.awaitsRead(group.leader.state())).isTrue();
        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isEmpty();

        group.onDisk().clear();

        assertThat(LeaderRules.wakeAtMillis(group.leader.state())).isPresent();
        group.after(1);
    }

    @Test
    void noCommandOvertakesOneThatWaitsForTheDisk() {
        group.onDisk().add("b");
        assertThat(group.submit("a", "b", "c").events()).containsExactly("a");

        assertWaitsUntilLoaded();

        assertThat(group.events()).containsExactly("a", "b", "c");
    }

    @Test
    void noCommandSeesATimerThatIsOverdueBecauseOfTheDisk() {
        group.onDisk().add("t");
        assertThat(group.submit("schedule t 100").after(100).submit("a").events()).hasSize(1);

        assertWaitsUntilLoaded();

        assertThat(group.events()).endsWith("timer t", "a");
    }

    @Test
    void aHandlersCommandWaitsWithItsAcknowledgement() {
        group.onDisk().add("a");
        group.submit("publish out").commit().acknowledge("out", group.oldest("out"), "a");
        assertThat(group.pending().outboxes()).containsKey("out");

        assertWaitsUntilLoaded();

        assertThat(group.events()).endsWith("a");
        assertThat(group.pending().outboxes()).isEmpty();
    }
}
