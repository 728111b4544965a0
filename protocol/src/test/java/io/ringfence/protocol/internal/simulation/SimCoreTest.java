package io.ringfence.protocol.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The check of a healed majority, while a learner is about to replace the leader's replica. */
class SimCoreTest {
    /**
     * With this seed the dead voter and the learner stay outside the core, and get no new fault.
     */
    private static final long SEED = 104;

    private final Simulation run =
            new Simulation(
                    SafetyRules.ALL,
                    new SimChance(SEED)
                            .with("joiners", true)
                            .with("one voter", false)
                            .with("five voters", false));

    /** The learner reaches the leader, but not the only other voter that is up. */
    private void requestReplacement() {
        run.setFaulty(false);
        run.time().pass(1);
        run.heal(run.nodes());
        run.converge("the group starts");
        SimNode leader = run.leader().orElseThrow();
        SimNode learner = run.nodes().get(3);
        List<SimNode> followers = run.voters().stream().filter(n -> n != leader).toList();
        run.crash(followers.get(0));
        run.cut(learner, followers.get(1));
        run.cut(followers.get(1), learner);
        run.change(leader, new MemberChange.Replace(leader.id, learner.id));
    }

    @Test
    void aPromotedLearnerHealsIfTheMajorityNeedsIt() {
        requestReplacement();

        run.core().check();

        assertThat(run.end()).containsKey("promoted learners healed");
    }

    @Test
    void aMajorityThatIsStuckAfterThatFailsTheCheck() {
        requestReplacement();
        run.in(1_000, this::crashAgainAndAgain);

        assertThatThrownBy(run.core()::check)
                .isInstanceOf(PropertyViolation.class)
                .hasMessageStartingWith("a healed majority commits writes");
        assertThat(run.end()).containsKey("promoted learners healed");
    }

    private void crashAgainAndAgain() {
        run.crash(run.nodes().get(3));
        run.in(1, this::crashAgainAndAgain);
    }
}
