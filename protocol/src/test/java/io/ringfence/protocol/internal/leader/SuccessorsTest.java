package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SuccessorsTest {
    private static final Set<ReplicaId> ALL = Set.of(R1, R2, R3);

    private final LeaderFixture leader = LeaderFixture.serving("1/1");

    @Test
    void theMostUpToDateReplicaIsBest() {
        leader.propose(1).acknowledged(R1, leader.lastIndex());
        leader.acknowledged(R3, leader.lastIndex());
        assertThat(Successors.best(leader.state(), ALL)).contains(R3);
        assertThat(Successors.isCaughtUp(leader.state(), R3)).isTrue();
        assertThat(Successors.isCaughtUp(leader.state(), R2)).isFalse();
        assertThat(Successors.best(leader.state(), Set.of(R1, R2))).contains(R2);
    }

    @Test
    void noLeaderSucceedsItself() {
        assertThat(Successors.best(leader.state(), Set.of(R1))).isEmpty();
    }

    @Test
    void anUnresponsiveReplicaCannotLead() {
        leader.after(LeaderFixture.SETTINGS.checkQuorumMillis() - 1).confirmed(R1).confirmed(R2);
        leader.after(1);
        assertThat(Successors.obstacle(leader.state(), R3)).contains("r3: it does not answer");
        assertThat(Successors.best(leader.state(), ALL)).contains(R2);
    }

    @Test
    void aLeaderThatDoesNotServeYetHasNoSuccessor() {
        LeaderFixture campaigning = LeaderFixture.campaigning();
        assertThat(Successors.best(campaigning.state(), ALL)).isEmpty();
        assertThat(Successors.obstacle(campaigning.state(), R2))
                .contains("the leader does not serve yet");
    }
}
