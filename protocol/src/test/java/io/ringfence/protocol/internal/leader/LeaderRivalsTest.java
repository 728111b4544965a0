package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.L3;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asUnfounded;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.MembershipMessage.LeaderResigned;
import io.ringfence.protocol.internal.message.MembershipMessage.ReplicasPresent;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A leader at r1 that meets lost leaders, resigned leaders and rival candidates. */
@DisplayName("L11 A leader with rivals")
class LeaderRivalsTest {
    private LeaderFixture leader = LeaderFixture.probing();

    private void hears(ReplicaId who, LeaderId whom) {
        leader.on(leader.probeAnswer(asVoter(who), 4, "1/1", Optional.of(whom)));
    }

    private void present(ReplicaId... replicas) {
        leader.on(new ReplicasPresent(new TreeSet<>(List.of(replicas))));
    }

    private void taken(ReplicaId by, LeaderId rival) {
        Term term = leader.state().term();
        leader.on(new Response.VoteTaken(asVoter(by), term, leader.state().id(), rival));
    }

    // Earlier leaders.

    @Test
    void aLeaderStopsWhenAnotherIsAlive() {
        hears(R1, L3);
        hears(R2, L3);
        assertThat(leader.actions(LeaderAction.End.class))
                .containsExactly(new LeaderAction.End("r1 hears a live leader: L3"));
    }

    @Test
    void aVoteThatMayBeHeldForALeaseIsNotALiveLeader() {
        present(R1, R2, R3);
        hears(R1, LeaderId.SPENT);
        hears(R2, LeaderId.SPENT);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.actions(LeaderAction.End.class)).isEmpty();
    }

    @Test
    void aReplicaThatReportsALostLeaderIsAskedAgainAtTheNextTick() {
        present(R1, R2);
        leader.on(leader.probeAnswer(asVoter(R1), 4));
        hears(R2, L3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        leader.after(1);
        assertThat(leader.sentTo(R2, Message.Probe.class)).hasSize(1);
        leader.on(leader.probeAnswer(asVoter(R2), 4));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    void aLeaderThatKeepsBeingReportedIsAliveDespiteTheClusterView() {
        present(R1, R2);
        leader.on(leader.probeAnswer(asVoter(R1), 4));
        leader.after(499);
        hears(R2, L3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        leader.after(1);
        hears(R2, L3);
        assertThat(leader.actions(LeaderAction.End.class)).hasSize(1);
    }

    @Test
    void aResignedLeaderDoesNotBlockACampaign() {
        leader.on(new LeaderResigned(L3));
        hears(R1, L3);
        hears(R2, L3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    void aLeaderOtherThanTheResignedOneBlocksACampaign() {
        leader.on(new LeaderResigned(L2));
        hears(R1, L3);
        hears(R2, L3);
        assertThat(leader.actions(LeaderAction.End.class)).hasSize(1);
    }

    @Test
    void aVoteHeldForTheResignedLeaderIsRequestedAgainAtTheNextTick() {
        leader = LeaderFixture.campaigning().on(new LeaderResigned(L3));
        refused();
        assertThat(leader.after(1).sentTo(R2, Message.RequestVote.class)).hasSize(1);
    }

    @Test
    void anotherRejectionIsNotRetriedAtTheNextTick() {
        leader = LeaderFixture.campaigning();
        refused();
        assertThat(leader.after(1).sentTo(R2)).isEmpty();
    }

    private void refused() {
        LeaderId asker = leader.state().id();
        leader.on(
                new Response.Refused(asVoter(R2), Term.of(4), asker, Boundary.VOTE, "it is held"));
    }

    @Test
    void aWaitingLeaderRetriesAtOnceWhenANodeJoinsOrLeaves() {
        present(R1, R2);
        leader.after(1_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        present(R1, R2);
        assertThat(leader.after(1).phase()).isEqualTo(LeaderPhase.WAITING);
        present(R1, R2, R3);
        assertThat(leader.after(1).phase()).isEqualTo(LeaderPhase.PROBING);
    }

    // Candidates.

    @Test
    void afterASplitVoteTheLowestIdCampaignsAgainAtOnce() {
        leader = LeaderFixture.campaigning();
        present(R1, R2);
        LeaderId before = leader.state().id();
        leader.on(leader.granted(asVoter(R1), "1/1"));
        taken(R2, L2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        assertThat(leader.state().term()).isEqualTo(Term.of(6));
        assertThat(leader.state().id()).isNotEqualTo(before);
        assertThat(leader.state().election().grants()).isEmpty();
        assertThat(leader.sentTo(R1, Message.RequestVote.class)).hasSize(1);
        assertThat(leader.sentTo(R2, Message.RequestVote.class)).hasSize(1);
    }

    @Test
    void afterASplitVoteTheOtherCandidateBacksOff() {
        leader = LeaderFixture.campaigning();
        present(R1, R2);
        taken(R1, new LeaderId(ReplicaId.of("r0"), "L0"));
        taken(R2, L2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).isEqualTo("epoch 5 went to L0, L2");
        assertThat(leader.after(499).phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.after(501).phase()).isEqualTo(LeaderPhase.PROBING);
    }

    @Test
    void aRivalThatMayStillWinIsNotDisrupted() {
        leader = LeaderFixture.campaigning();
        leader.on(leader.granted(asVoter(R1), "1/1"));
        taken(R2, L2);
        assertThat(leader.state().term()).isEqualTo(Term.of(5));
        taken(R3, L2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).isEqualTo("epoch 5 went to L2");
    }

    @Test
    void aCandidateThatLacksOnlyItsLocalVoteCampaignsAgainAtOnce() {
        leader = LeaderFixture.campaigning();
        taken(R1, new LeaderId(ReplicaId.of("r0"), "L0"));
        leader.on(leader.granted(asVoter(R2), "1/1"));
        assertThat(leader.state().term()).isEqualTo(Term.of(5));
        leader.on(leader.granted(asVoter(R3), "1/1"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        assertThat(leader.state().term()).isEqualTo(Term.of(6));
    }

    @Test
    void anUnresponsiveReplicaIsAssumedNotToVote() {
        leader = LeaderFixture.campaigning();
        leader.on(leader.granted(asVoter(R1), "1/1"));
        taken(R2, L2);
        assertThat(leader.after(299).state().term()).isEqualTo(Term.of(5));
        assertThat(leader.after(1).state().term()).isEqualTo(Term.of(6));
    }

    @Test
    void aResponseToTheEarlierCampaignIsIgnored() {
        leader = LeaderFixture.campaigning();
        leader.on(new Response.VoteTaken(asVoter(R2), Term.of(4), leader.state().id(), L2));
        assertThat(leader.state().election().taken()).isEmpty();
    }

    @Test
    void oneLostVoteDecidesABootstrapCampaign() {
        leader = LeaderFixture.blank(Roster.of("g", "r1", "r2", "r3")).after(1);
        for (ReplicaId each : List.of(R1, R2, R3)) {
            leader.on(leader.probeAnswer(asUnfounded(each), 0));
        }
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        leader.on(leader.granted(asUnfounded(R1), "0/0"));
        LeaderId id = leader.state().id();
        leader.on(new Response.VoteTaken(asUnfounded(R2), Term.of(1), id, L2));
        assertThat(leader.state().term()).isEqualTo(Term.of(2));
        assertThat(L1.replica()).isEqualTo(leader.state().id().replica());
    }
}
