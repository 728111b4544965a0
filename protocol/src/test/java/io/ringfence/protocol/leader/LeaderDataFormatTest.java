package io.ringfence.protocol.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.SteadyTime;
import io.ringfence.protocol.effects.EncodedDecision;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MachineMessage;
import io.ringfence.protocol.session.DecidingState;
import io.ringfence.protocol.session.Sessions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a data format becomes active, and which replicas can serve in it. */
class LeaderDataFormatTest {
    private static final Program EARLIER = new Program(false, 1, 0);
    private static final Program LATER = new Program(false, 1, 1);
    private static final Program STEPS = new Program(false, 1, SteadyTime.FORMAT);

    private static LeaderFixture opened(LeaderFixture scene, Program r1, Program r2, Program r3) {
        return scene.opened(asVoter(R1), "1/1", r1)
                .opened(asVoter(R2), "1/1", r2)
                .opened(asVoter(R3), "1/1", r3);
    }

    private static LeaderFixture fencing(Program r1, Program r2, Program r3) {
        return opened(LeaderFixture.fencing("1/1"), r1, r2, r3);
    }

    private static void restart(LeaderFixture scene, ReplicaId replica, Program program) {
        scene.streamUnknown(replica).opened(asVoter(replica), "1/1", program);
    }

    private static Content last(LeaderFixture scene) {
        Log log = scene.replication().log();
        return log.entry(log.lastId().index()).content();
    }

    @Test
    void theFormatRisesWhenTheLastMemberIsUpgraded() {
        LeaderFixture scene = fencing(LATER, LATER, EARLIER);
        scene.acknowledged(R1, 4).acknowledged(R2, 4).after(5);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(scene.replication().log().format()).isZero();
        restart(scene, R3, LATER);
        assertThat(last(scene)).isEqualTo(new Content.VersionRaised(1, 1, true));
        assertThat(scene.after(5).lastIndex()).as("only once").isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "2, 1"})
    void aMemberWithoutClockStepsKeepsTheGroupInItsFormat(int reported, int kept) {
        LeaderFixture scene = fencing(STEPS, STEPS, new Program(false, 1, reported));
        scene.acknowledged(R1, 4).acknowledged(R2, 4).after(5);
        assertThat(scene.replication().log().format()).isEqualTo(kept);
        restart(scene, R3, STEPS);
        assertThat(scene.replication().log().format()).isEqualTo(SteadyTime.FORMAT);
    }

    @Test
    void aBuiltInStateMachineOfAnEarlierBuildCannotServeWithClockSteps() {
        LeaderFixture scene = fencing(STEPS, STEPS, STEPS);
        restart(scene, R1, EARLIER);
        scene.acknowledged(R2, 3).acknowledged(R1, 3);
        assertThat(scene.actions(LeaderAction.HandOver.class))
                .singleElement()
                .asString()
                .contains("uses data format 3");
    }

    @Test
    void theStateIsReorderedOnlyIfASnapshotMayExist() {
        SnapshotSettings everyFour = new SnapshotSettings(4, 0, 2, 0, 10_000, 100_000, 2, 300);
        LeaderFixture young = opened(LeaderFixture.fencing("1/1", everyFour), LATER, LATER, LATER);
        assertThat(young.replication().log().entry(Index.of(3)).content())
                .isEqualTo(new Content.VersionRaised(1, 1, false));
        LeaderFixture old = LeaderFixture.fencing("1/1 1/2 1/3", everyFour);
        assertThat(
                        opened(old, LATER, LATER, LATER)
                                .replication()
                                .log()
                                .entry(Index.of(5))
                                .content())
                .isEqualTo(new Content.VersionRaised(1, 1, true));
    }

    @Test
    void aMemberThatIsRestartingMayComeBackOnTheEarlierBuild() {
        LeaderFixture scene = fencing(LATER, LATER, EARLIER);
        scene.streamUnknown(R2);
        restart(scene, R3, LATER);
        assertThat(scene.after(5).replication().log().format()).isZero();
        scene.opened(asVoter(R2), "1/1", LATER);
        assertThat(scene.replication().log().format()).isEqualTo(1);
    }

    @Test
    void aVersionRisesWithoutLoweringTheFormat() {
        LeaderFixture scene = fencing(LATER, new Program(false, 2, 1), new Program(false, 2, 1));
        restart(scene, R1, new Program(false, 2, 0));
        assertThat(last(scene)).isEqualTo(new Content.VersionRaised(2, 1));
    }

    @Test
    void aReplicaThatDoesNotKnowTheFormatCannotServe() {
        Program newest = new Program(false, 1, 2);
        LeaderFixture scene =
                opened(LeaderFixture.fencingWithEvents("1/1"), newest, newest, newest);
        scene.acknowledged(R1, 4).acknowledged(R2, 4);
        scene.on(new MachineMessage.StateTaken(id("5/4"), EffectsFixture.state(true))).after(1);
        scene.streamUnknown(R1).opened(asVoter(R1), "5/4", LATER);
        scene.acknowledged(R2, 5);
        assertThat(scene.actions(LeaderAction.HandOver.class))
                .singleElement()
                .asString()
                .contains("r1 supports data formats up to 1", "uses data format 2");
    }

    @Test
    void aReplicaThatReportsNoFormatServesOnlyIfItCouldStoreTheEntry() {
        LeaderFixture refuses = fencing(LATER, LATER, LATER);
        restart(refuses, R1, EARLIER);
        refuses.acknowledged(R2, 3).acknowledged(R1, 2);
        assertThat(refuses.actions(LeaderAction.HandOver.class)).hasSize(1);

        LeaderFixture builtIn = fencing(LATER, LATER, LATER);
        restart(builtIn, R1, EARLIER);
        builtIn.acknowledged(R2, 3).acknowledged(R1, 3);
        assertThat(builtIn.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    void aCommandIsDecidedInTheFormatOfItsPlaceInTheLog() {
        LeaderFixture scene = opened(LeaderFixture.fencingWithEvents("1/1"), LATER, LATER, EARLIER);
        scene.acknowledged(R1, 4).acknowledged(R2, 4);
        DecidingState.Decider<String> namesFormat =
                (state, command, version, format) ->
                        EncodedDecision.refused("format " + format, state);
        scene.on(
                new MachineMessage.StateTaken(
                        id("5/4"),
                        new DecidingState<>(
                                namesFormat, "", Sessions.NONE, 0, PendingEffects.NONE, 0)));
        scene.on(new Local.Propose(1, Payload.utf8("x")));
        assertThat(last(scene)).isEqualTo(Content.Decided.refused("format 0", Optional.empty()));
        restart(scene, R3, LATER);
        scene.on(new Local.Propose(2, Payload.utf8("y")));
        assertThat(last(scene)).isEqualTo(Content.Decided.refused("format 1", Optional.empty()));
    }
}
