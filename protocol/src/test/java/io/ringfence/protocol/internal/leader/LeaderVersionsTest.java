package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a state machine version becomes active, and which replicas can serve under it. */
class LeaderVersionsTest {
    private static final String HALTED = "it needs a later release";

    private static LeaderFixture opened(LeaderFixture scene, ReplicaId by, int version) {
        return scene.opened(asVoter(by), "1/1", new Program(false, version, Feature.OLDEST_FORMAT));
    }

    private static LeaderFixture fencing(int... versions) {
        LeaderFixture scene = LeaderFixture.fencing("1/1");
        List<ReplicaId> all = List.of(R1, R2, R3);
        for (int i = 0; i < versions.length; i++) opened(scene, all.get(i), versions[i]);
        return scene;
    }

    private static LeaderFixture halted(LeaderFixture scene, ReplicaId by) {
        Report report =
                new Report(
                        List.of(),
                        Optional.empty(),
                        true,
                        Optional.of(HALTED),
                        false,
                        LogRoom.UNLIMITED);
        return scene.reported(by, scene.lastIndex(), report);
    }

    @Test
    void aVersionIsActivatedOnceEveryMemberSupportsIt() {
        LeaderFixture scene = fencing(2, 3);
        assertThat(scene.replication().log().version()).isEqualTo(1);

        opened(scene, R3, 2);
        assertThat(scene.replication().log().version()).isEqualTo(2);
    }

    @Test
    void aMemberWithoutAVersionBlocksTheActivation() {
        LeaderFixture scene = fencing(2, 2, 0);

        assertThat(scene.after(5).replication().log().version()).isEqualTo(1);
    }

    @Test
    void itServesWhileALaterVersionWaits() {
        LeaderFixture scene = fencing(2, 2);
        scene.acknowledged(R1, 2).acknowledged(R2, 2);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    void aHaltedLocalReplicaTransfersLeadershipToARunningOne() {
        LeaderFixture scene = fencing(2, 2, 2);
        scene.acknowledged(R2, 3);
        halted(scene, R1);
        assertThat(scene.actions(LeaderAction.HandOver.class))
                .containsExactly(new LeaderAction.HandOver(HALTED));
        assertThat(scene.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    void theLeaderStaysIfAllReplicasAreHalted() {
        LeaderFixture scene = fencing(2, 2, 2);
        halted(scene, R2);
        halted(scene, R3);
        halted(scene, R1);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(scene.reason()).isEqualTo(HALTED);
        scene.streamUnknown(R2)
                .opened(asVoter(R2), "5/3", new Program(false, 2, Feature.OLDEST_FORMAT));
        scene.acknowledged(R2, 3);
        assertThat(scene.actions(LeaderAction.HandOver.class)).hasSize(1);
    }

    @Test
    void aServingLeaderStepsDownWhenItsReplicaHalts() {
        LeaderFixture scene = fencing(2, 2, 2);
        scene.acknowledged(R1, 3).acknowledged(R2, 3);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
        halted(scene, R1);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(scene.actions(LeaderAction.HandOver.class)).hasSize(1);
    }

    @Test
    void aReplicaWithoutTheActiveVersionCannotServe() {
        LeaderFixture scene = fencing(2, 2, 2);
        opened(scene.streamUnknown(R1), R1, 1);
        scene.acknowledged(R2, 3).acknowledged(R1, 3);
        assertThat(scene.actions(LeaderAction.HandOver.class))
                .singleElement()
                .asString()
                .contains("up to version 1", "uses version 2", "a later release");
    }

    @Test
    void aLeaderThatDecidesWaitsForTheState() {
        LeaderFixture scene = LeaderFixture.fencingWithEvents("1/1");
        assertThat(scene.actions(LeaderAction.TakeState.class))
                .containsExactly(new LeaderAction.TakeState(id("5/2")));
        opened(scene, R1, 1).acknowledged(R1, 2);
        opened(scene, R2, 1).acknowledged(R2, 2);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.FENCING);

        scene.on(new MachineMessage.StateTaken(id("4/2"), SpeculativeState.COMMANDS));
        assertThat(scene.actions(LeaderAction.TakeState.class)).as("of another log").hasSize(1);
        scene.on(new MachineMessage.StateTaken(id("1/1"), SpeculativeState.COMMANDS));
        assertThat(scene.phase()).as("from before its epoch").isEqualTo(LeaderPhase.FENCING);

        scene.on(new MachineMessage.StateTaken(id("5/2"), SpeculativeState.COMMANDS));
        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    void aNewGroupThatDecidesWaitsForItsMembersVersion() {
        Program second = new Program(false, 2, Feature.OLDEST_FORMAT);
        LeaderFixture scene = LeaderFixture.fencingWithEvents("");
        scene.opened(asVoter(R1), "0/0", second).acknowledged(R1, 1);
        scene.opened(asVoter(R2), "0/0", second).acknowledged(R2, 1);
        assertThat(scene.reason()).contains("all members").endsWith("missing: r3");

        scene.opened(asVoter(R3), "0/0", second);
        assertThat(scene.replication().log().version()).isEqualTo(2);
        assertThat(scene.actions(LeaderAction.TakeState.class))
                .containsExactly(new LeaderAction.TakeState(id("5/2")));

        scene.acknowledged(R1, 2).acknowledged(R2, 2);
        scene.on(new MachineMessage.StateTaken(id("5/1"), SpeculativeState.COMMANDS));
        assertThat(scene.phase()).as("from before the version").isEqualTo(LeaderPhase.FENCING);
        scene.on(new MachineMessage.StateTaken(id("5/2"), SpeculativeState.COMMANDS));
        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
    }
}
