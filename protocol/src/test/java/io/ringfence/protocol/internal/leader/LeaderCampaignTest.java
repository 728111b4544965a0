package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.L3;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.ROSTER;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The campaign for a term. */
class LeaderCampaignTest {
    private final LeaderFixture leader = LeaderFixture.campaigning();

    private LeaderFixture taken(ReplicaId by, LeaderId winner) {
        return leader.on(
                new Response.VoteTaken(
                        asVoter(by), leader.state().term(), leader.state().id(), winner));
    }

    @Test
    void theTermIsOneMoreThanTheHighestSeenAndAllAreAsked() {
        assertThat(leader.state().term()).isEqualTo(Term.of(5));
        for (ReplicaId to : ROSTER.voters()) {
            assertThat(leader.sentTo(to))
                    .isEqualTo(
                            List.of(
                                    new Message.RequestVote(
                                            Term.of(5), leader.state().id(), ROSTER)));
        }
    }

    @Test
    void theHighestTermSeenMayComeFromALateResponse() {
        LeaderFixture other = LeaderFixture.probing();
        other.on(new Response.Fenced(asVoter(R3), Term.of(30), L2, Boundary.APPLY, Term.of(2)));
        other.on(other.probeAnswer(asVoter(R1), 4)).on(other.probeAnswer(asVoter(R2), 3));
        assertThat(other.state().term()).isEqualTo(Term.of(31));
    }

    @Test
    void itNeverCampaignsTwiceInATerm() {
        Term first = leader.state().term();
        LeaderId id = leader.state().id();
        leader.after(1_000);
        while (leader.phase() != LeaderPhase.PROBING) leader.after(100);
        leader.on(leader.probeAnswer(asVoter(R1), 4)).on(leader.probeAnswer(asVoter(R2), 3));
        assertThat(leader.state().term()).isEqualTo(first.next());
        assertThat(leader.state().id()).isNotEqualTo(id);
    }

    @Test
    @DisplayName("V9 Grants without the local replica's own are not enough")
    void theLocalReplicasVoteIsRequired() {
        leader.on(leader.granted(asVoter(R2), "1/1"));
        leader.on(leader.granted(asVoter(R3), "1/1"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        leader.on(leader.granted(asVoter(R1), "1/1"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.RECOVERING);
    }

    @Test
    void theLocalReplicaAloneIsNotAQuorum() {
        leader.on(leader.granted(asVoter(R1), "1/1"));
        leader.on(leader.granted(asVoter(R1), "1/1"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    @DisplayName("V16 A vote from an older campaign is ignored, and counted as late")
    void aGrantOfAnOlderCampaignIsLate() {
        Response.Granted old = leader.granted(asVoter(R1), "1/1");
        leader.after(1_000);
        while (leader.phase() != LeaderPhase.PROBING) leader.after(100);
        leader.on(leader.probeAnswer(asVoter(R1), 5)).on(leader.probeAnswer(asVoter(R2), 5));
        leader.on(old);
        assertThat(leader.state().election().grants()).isEmpty();
        assertThat(leader.state().lateAnswers()).isEqualTo(1);
    }

    @Test
    void aVoteOfAnotherTermIsIgnored() {
        Response.Granted g = leader.granted(asVoter(R1), "1/1");
        leader.on(
                new Response.Granted(
                        g.from(),
                        Term.of(4),
                        g.leader(),
                        g.last(),
                        g.snapshot(),
                        g.commitIndex(),
                        g.founding(),
                        Optional.empty(),
                        Optional.empty()));
        assertThat(leader.state().election().grants()).isEmpty();
    }

    @Test
    void anUnansweredVoteRequestIsResent() {
        leader.on(leader.granted(asVoter(R1), "1/1")).after(300);
        assertThat(leader.sentTo(R1)).isEmpty();
        assertThat(leader.sentTo(R2, Message.RequestVote.class)).hasSize(1);
        assertThat(leader.sentTo(R3, Message.RequestVote.class)).hasSize(1);
    }

    @Test
    void aCampaignWithoutEnoughGrantsEndsWithTheElectionTimeout() {
        leader.on(leader.granted(asVoter(R1), "1/1"));
        leader.after(999);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        leader.after(1);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason())
                .isEqualTo("epoch 5 was granted by 1 of 3 replicas, no response from r2, r3");
    }

    @Test
    @DisplayName(
            "§13.10 A campaign ends only when rivals have so many votes that no quorum is left")
    void aTermThatWentToAnotherEndsTheCampaign() {
        taken(R2, L3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        taken(R2, L3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        taken(R3, L3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).isEqualTo("epoch 5 went to L3");
    }

    @Test
    void oneVoteTakenDoesNotPreventTheOthers() {
        taken(R3, L3);
        leader.on(leader.granted(asVoter(R1), "1/1"));
        leader.on(leader.granted(asVoter(R2), "1/1"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.RECOVERING);
    }

    @Test
    @DisplayName("L4 A newer term in any answer ends the campaign")
    void aNewerTermEndsTheCampaign() {
        leader.on(leader.fenced(R2, 9));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).isEqualTo("superseded: r2 is at epoch 9, ours was 5");
        assertThat(leader.state().highest()).isEqualTo(Term.of(9));
    }

    @Test
    void aRejectionAppearsInTheReason() {
        leader.on(
                new Response.Refused(
                        asVoter(R2),
                        Term.of(5),
                        leader.state().id(),
                        Boundary.VOTE,
                        "a recovering replica grants nothing"));
        leader.after(1_000);
        assertThat(leader.reason()).contains("r2 refused: a recovering replica grants nothing");
    }

    @Test
    void aClusterOfOneElectsItself() {
        Optional<Founding> founding = Optional.of(Replicas.foundingOf("g1", 1, R1));
        LeaderFixture alone = LeaderFixture.blank(Roster.of("g", "r1")).after(1);
        Response.ProbeAnswer probed = alone.probeAnswer(asVoter(R1), 4);
        alone.on(
                new Response.ProbeAnswer(
                        probed.from(),
                        probed.term(),
                        probed.leader(),
                        probed.nonce(),
                        probed.last(),
                        probed.hears(),
                        founding,
                        Optional.empty()));
        assertThat(alone.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        alone.on(alone.granted(asVoter(R1), "0/0", 0, founding));
        assertThat(alone.phase()).isEqualTo(LeaderPhase.FENCING);
        alone.opened(asVoter(R1), "0/0").acknowledged(R1, 1);
        assertThat(alone.state().serving()).isEqualTo(new ServingState.Serving(Term.of(5)));
    }

    @Test
    void aRequestWhileCampaigningIsRejectedWithTheReason() {
        leader.propose(1);
        assertThat(leader.actions())
                .isEqualTo(
                        List.of(new LeaderAction.Reject(1, new Rejection.NotServing("starting"))));
        leader.read(2);
        assertThat(leader.actions())
                .isEqualTo(
                        List.of(new LeaderAction.Reject(2, new Rejection.NotServing("starting"))));
    }

    @Test
    void aCampaignIsNotPublishedAndNothingIsAbandoned() {
        leader.on(leader.fenced(R2, 9));
        assertThat(leader.actions(LeaderAction.Abandon.class)).isEmpty();
        assertThat(leader.published()).hasSize(1);
    }

    @Test
    void aResentRequestRestartsTheRetransmissionTimer() {
        leader.after(300);
        assertThat(leader.sentTo(R2)).hasSize(1);
        leader.after(299);
        assertThat(leader.sentTo(R2)).isEmpty();
        leader.after(1);
        assertThat(leader.sentTo(R2)).hasSize(1);
    }
}
