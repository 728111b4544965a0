package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static io.ringfence.protocol.Replicas.unfounded;
import static io.ringfence.protocol.Replicas.voter;
import static io.ringfence.protocol.internal.replica.ReplicaScene.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which replica accepts a bootstrap, from which leader, and in which term. */
class ReplicaFoundingTest {
    private static final Founding OF_5 = Replicas.founding("g5", 5);

    private static Message.Found found(long term, LeaderId leader, Founding founding) {
        return new Message.Found(Term.of(term), leader, founding);
    }

    /** r2 granted term 5 to L1. */
    private static ReplicaScene granted() {
        return ReplicaScene.of(unfounded(R2)).on(requestVote(5, L1));
    }

    private static void assertRefused(ReplicaScene r2) {
        assertThat(r2.response(Response.Refused.class).boundary()).isEqualTo(Boundary.FOUNDING);
        assertThat(r2.events().stream().filter(Event.GroupFounded.class::isInstance)).isEmpty();
    }

    @Test
    void theLeaderWithTheVoteBootstrapsTheGroup() {
        ReplicaScene r2 = granted().on(found(5, L1, OF_5));
        assertThat(r2.events()).isEqualTo(List.of(new Event.GroupFounded(OF_5)));
        assertThat(r2.response())
                .isEqualTo(
                        new Response.FoundAccepted(
                                asVoter(R2),
                                Term.of(5),
                                L1,
                                OF_5.group(),
                                1,
                                Feature.OLDEST_FORMAT,
                                TypeShape.NONE,
                                false));
        assertThat(r2.state().standing().isVoter()).isTrue();
    }

    @Test
    @DisplayName("V18 A duplicate bootstrap is acknowledged, and written once")
    void aDuplicateBootstrapIsAcknowledged() {
        ReplicaScene r2 = granted().on(found(5, L1, OF_5)).on(found(5, L1, OF_5));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response()).isInstanceOf(Response.FoundAccepted.class);
    }

    @Test
    @DisplayName("V18 A bootstrap by another leader of the same term is rejected")
    void aBootstrapByAnotherLeaderIsRejected() {
        assertRefused(granted().on(found(5, L2, OF_5)));
    }

    @Test
    @DisplayName("V18 A bootstrap of an older term is fenced")
    void aBootstrapOfAnOlderTermIsFenced() {
        ReplicaScene r2 = granted().on(requestVote(6, L2)).on(found(5, L1, OF_5));
        assertThat(r2.response(Response.Fenced.class).boundary()).isEqualTo(Boundary.FOUNDING);
        assertThat(r2.state().founding()).isEmpty();
    }

    @Test
    @DisplayName("V18 A bootstrap whose term differs from its message's is rejected")
    void aBootstrapOfAnotherTermIsRejected() {
        assertRefused(granted().on(found(5, L1, Replicas.founding("g4", 4))));
        assertRefused(granted().on(found(5, L1, Replicas.founding("g6", 6))));
    }

    @Test
    @DisplayName("V18 A wiped replica rejects a late duplicate of a bootstrap")
    void aWipedReplicaRejectsALateDuplicate() {
        ReplicaState wiped = ReplicaState.blank(R2).apply(new Event.Started(secondIncarnation(R2)));
        ReplicaScene r2 = ReplicaScene.of(wiped).on(found(5, L1, OF_5));
        assertRefused(r2);
        assertThat(r2.state().vote()).contains(L1);
        assertThat(r2.state().standing().kind()).isEqualTo(Standing.Kind.UNFOUNDED);
    }

    @Test
    @DisplayName("V18 A wiped replica rejects a paused leader's bootstrap, although it voted again")
    void aWipedReplicaRejectsTheBootstrapThoughItVotedAgain() {
        ReplicaState wiped = ReplicaState.blank(R2).apply(new Event.Started(secondIncarnation(R2)));
        ReplicaScene r2 = ReplicaScene.of(wiped).on(requestVote(5, L1)).on(found(5, L1, OF_5));
        assertRefused(r2);
    }

    @Test
    @DisplayName("V14 A replica with entries rejects a bootstrap from any leader")
    void aReplicaWithEntriesRejectsABootstrap() {
        ReplicaState state = voter(R2, 5, Optional.of(L1), "1/1", 0);
        ReplicaScene r2 = ReplicaScene.of(state).on(found(5, L1, OF_5));
        assertRefused(r2);
        assertThat(r2.state()).isEqualTo(state);
    }

    @Test
    @DisplayName("V18 A provisional bootstrap is superseded by one of a higher term")
    void aProvisionalBootstrapIsSuperseded() {
        Founding of6 = Replicas.founding("g6", 6);
        ReplicaScene r2 = granted().on(found(5, L1, OF_5)).on(requestVote(6, L2));
        assertThat(r2.response(Response.Granted.class).founding()).contains(OF_5);
        r2.on(found(6, L2, of6));
        assertThat(r2.events()).isEqualTo(List.of(new Event.GroupFounded(of6)));
        assertThat(r2.state().founding()).contains(of6);
    }

    @Test
    @DisplayName("V14 A quarantined replica rejects a bootstrap")
    void aQuarantinedReplicaRejectsABootstrap() {
        ReplicaState damaged = voter(R2, 5, Optional.of(L1), "", 0);
        ReplicaScene r2 = ReplicaScene.of(damaged.apply(new Event.Quarantined("damage")));
        assertRefused(r2.on(found(5, L1, OF_5)));
    }
}
