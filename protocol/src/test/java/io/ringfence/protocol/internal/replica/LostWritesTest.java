package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Incarnation;
import org.junit.jupiter.api.Test;

class LostWritesTest {
    private static final ReplicaState VOTER = voter(R2, 3, "1/1 1/2");

    private static ReplicaState after(ReplicaState s, String nonce) {
        return ReplicaRules.fold(s, LostWrites.on(s, "gone back", nonce).events());
    }

    @Test
    void theReplicaHasNoVoteAndKeepsItsLogForARecovery() {
        ReplicaState s = after(VOTER, "n");

        assertThat(s.standing().isRecovering()).isTrue();
        assertThat(s.log()).isEqualTo(VOTER.log());
        assertThat(GroupRecovery.refusal(s, false)).isPresent();
        assertThat(GroupRecovery.refusal(s, true)).isEmpty();
    }

    @Test
    void aJournalThatGoesBackTwiceRepeatsNoIncarnation() {
        assertThat(after(VOTER, "n").incarnation()).contains(new Incarnation("n", 1));
        assertThat(after(VOTER, "m").incarnation()).contains(new Incarnation("m", 1));
    }

    @Test
    void anEmptyJournalTakesPartInNoBootstrap() {
        assertThat(after(ReplicaState.blank(R2), "n").standing().isRecovering()).isTrue();
    }

    @Test
    void entriesThatTheGroupLostAreStillKept() {
        ReplicaState keeping = VOTER.apply(new Event.Quarantined("the group lost 1/2", true));

        assertThat(after(keeping, "n").recovery()).isEqualTo(keeping.recovery());
    }
}
