package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.L3;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.ROSTER;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asUnfounded;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The pre-vote, which does not increase any term. */
class LeaderProbeTest {
    private final LeaderFixture leader = LeaderFixture.probing();

    private LeaderFixture answer(Standing from) {
        return leader.on(leader.probeAnswer(from, 4));
    }

    private LeaderFixture hearing(Standing from, LeaderId heard) {
        return leader.on(leader.probeAnswer(from, 4, "1/1", Optional.of(heard)));
    }

    @Test
    void theFirstTickSendsAPreVoteToEveryVoter() {
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        for (ReplicaId to : ROSTER.voters()) {
            assertThat(leader.sentTo(to))
                    .isEqualTo(
                            List.of(
                                    new Message.Probe(
                                            leader.state().election().nonce(),
                                            leader.state().id(),
                                            ROSTER)));
        }
    }

    @Test
    void aNewLeaderIsNotServing() {
        assertThat(LeaderFixture.blank().state().serving())
                .isEqualTo(new ServingState.NotServing("starting"));
        assertThat(LeaderFixture.blank().phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    void aQuorumWithTheLocalReplicaIsEnoughToCampaign() {
        answer(asVoter(R1));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        answer(asVoter(R2));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    void aQuorumWithoutTheLocalReplicaIsNotEnough() {
        answer(asVoter(R2));
        answer(asVoter(R3));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        answer(asVoter(R1));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    void theSameReplicaTwiceIsNoQuorum() {
        answer(asVoter(R1));
        answer(asVoter(R1));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
    }

    @Test
    @DisplayName("V12 A failed pre-vote keeps the term, and reports the missing replicas")
    void aFailedPreVoteKeepsTheTerm() {
        answer(asVoter(R1));
        leader.after(1_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.state().term()).isEqualTo(Term.ZERO);
        assertThat(leader.reason()).isEqualTo("no quorum: 1 of 3 replicas answer");
        assertThat(leader.published()).hasSize(1);
    }

    @Test
    @DisplayName("V12 Many failed pre-votes do not increase the next campaign's term")
    void manyFailedPreVotesKeepTheTerm() {
        for (int i = 0; i < 12; i++) {
            leader.after(1_000).after(1_000);
            assertThat(leader.actions(LeaderAction.Send.class))
                    .noneMatch(s -> s.message() instanceof Message.FromLeader);
        }
        while (leader.phase() != LeaderPhase.PROBING) leader.after(500);
        answer(asVoter(R1));
        answer(asVoter(R2));
        assertThat(leader.state().term()).isEqualTo(Term.of(5));
    }

    @Test
    void anUnansweredPreVoteIsResentAfterTheShortestBackoff() {
        answer(asVoter(R1));
        leader.after(49);
        assertThat(leader.actions()).isEmpty();
        leader.after(1);
        assertThat(leader.sentTo(R1)).isEmpty();
        assertThat(leader.sentTo(R2, Message.Probe.class)).hasSize(1);
        assertThat(leader.sentTo(R3, Message.Probe.class)).hasSize(1);
    }

    @Test
    @DisplayName("§13.8 A response with another nonce or for another leader is ignored")
    void aResponseToAnotherPreVoteIsIgnored() {
        answer(asVoter(R1));
        Response.ProbeAnswer fresh = leader.probeAnswer(asVoter(R2), 4);
        leader.on(
                new Response.ProbeAnswer(
                        fresh.from(),
                        fresh.term(),
                        fresh.leader(),
                        new Nonce(99),
                        fresh.last(),
                        fresh.hears(),
                        fresh.founding(),
                        Optional.empty()));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        leader.on(
                new Response.ProbeAnswer(
                        fresh.from(),
                        fresh.term(),
                        L3,
                        fresh.nonce(),
                        fresh.last(),
                        fresh.hears(),
                        fresh.founding(),
                        Optional.empty()));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        assertThat(leader.state().lateAnswers()).isEqualTo(1);
    }

    @Test
    @DisplayName("L4 A live leader on another node is reported, and not disrupted")
    void aLiveLeaderElsewhereIsNotDisturbed() {
        answer(asVoter(R1));
        hearing(asVoter(R2), L3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.state().term()).isEqualTo(Term.ZERO);
        assertThat(leader.reason()).isEqualTo("r2 hears a live leader: L3");
    }

    @Test
    void anEarlierLeaderOnTheSameNodeDoesNotBlockACampaign() {
        hearing(asVoter(R1), Replicas.L1);
        hearing(asVoter(R2), Replicas.L1);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    void oneReplicaWithALiveLeaderBlocksACampaign() {
        hearing(asVoter(R3), L3);
        answer(asVoter(R1));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("V13 Recovering replicas make no quorum to campaign with")
    void recoveringReplicasMakeNoQuorum() {
        answer(asVoter(R1));
        answer(asRecovering(R2));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        answer(asRecovering(R3));
        leader.after(1_000);
        assertThat(leader.reason())
                .startsWith(
                        "no quorum: too few responding replicas hold this group's data: r1 is a"
                                + " voter")
                .contains(", r2 is a recovering replica", ", r3 is a recovering replica");
        assertThat(leader.state().term()).isEqualTo(Term.ZERO);
    }

    @Test
    @DisplayName("V13 A wiped replica in no group makes no quorum with one voter that holds a log")
    void aWipedReplicaMakesNoQuorum() {
        leader.on(leader.probeAnswer(asVoter(R1), 4, "1/1", Optional.empty()));
        answer(asUnfounded(R2));
        answer(asUnfounded(R3));
        leader.after(1_000);
        assertThat(leader.reason()).contains("r2 is empty, in no group");
        assertThat(leader.state().term()).isEqualTo(Term.ZERO);
    }

    @Test
    @DisplayName("V14 Empty replicas campaign for a bootstrap only when all of them respond")
    void emptyReplicasCampaignOnlyAllTogether() {
        answer(asUnfounded(R1));
        answer(asUnfounded(R2));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        answer(asUnfounded(R3));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    @DisplayName("V14 A recovering replica proves that a group existed, and prevents a bootstrap")
    void aRecoveringReplicaAmongEmptyOnesPreventsABootstrap() {
        answer(asUnfounded(R1));
        answer(asUnfounded(R2));
        answer(asRecovering(R3));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
    }

    @Test
    @DisplayName("V14 A roster that differs is named in the reason")
    void aRejectedPreVoteAppearsInTheReason() {
        answer(asVoter(R1));
        leader.on(
                new Response.Refused(
                        asVoter(R2),
                        Term.of(4),
                        leader.state().id(),
                        Boundary.VOTE,
                        "the configured groups differ"));
        leader.after(1_000);
        assertThat(leader.reason()).contains("r2 refused: the configured groups differ");
    }

    @Test
    @DisplayName(
            "V20 A recovering local replica transfers leadership once other replicas could lead")
    void aRecoveringLocalReplicaTransfersLeadership() {
        answer(asRecovering(R1));
        answer(asVoter(R2));
        assertThat(leader.actions()).isEmpty();
        answer(asVoter(R3));
        assertThat(leader.actions(LeaderAction.HandOver.class)).hasSize(1);
        assertThat(leader.actions(LeaderAction.HandOver.class).get(0).reason()).contains("r1");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("V20 A wiped local replica also transfers leadership")
    void aWipedLocalReplicaTransfersLeadership() {
        answer(asUnfounded(R1));
        for (Standing from : List.of(asVoter(R2), asVoter(R3))) {
            leader.on(leader.probeAnswer(from, 4, "1/1", Optional.empty()));
        }
        assertThat(leader.actions(LeaderAction.HandOver.class)).hasSize(1);
    }

    @Test
    @DisplayName(
            "V20 An unresponsive local replica keeps its leader while too few others could lead")
    void anUnresponsiveLocalReplicaStaysWithoutAQuorumOfOthers() {
        answer(asVoter(R2));
        answer(asRecovering(R3));
        leader.after(1_000);
        assertThat(leader.actions(LeaderAction.HandOver.class)).isEmpty();
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    void afterAFailureThePreVoteIsRetriedWithAFreshIdAndNonce() {
        LeaderId first = leader.state().id();
        Nonce nonce = leader.state().election().nonce();
        leader.after(1_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        leader.after(0);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        leader.after(100);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        assertThat(leader.state().id()).isNotEqualTo(first);
        assertThat(leader.state().id().replica()).isEqualTo(R1);
        assertThat(leader.state().election().nonce()).isNotEqualTo(nonce);
    }

    @Test
    void thePauseGrowsWithEachFailureUpToTheElectionTimeout() {
        for (int failures = 1; failures < 40; failures++) {
            leader.after(1_000);
            long pause = leader.state().wakeAtMillis() - leader.state().clock().nowMillis();
            long most = Math.min(50L << Math.min(failures, 10), 1_000);
            assertThat(pause).isBetween(most / 2, most);
            leader.after(pause);
            assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        }
    }

    private Response.ProbeAnswer of(Standing from, Founding founding, String last) {
        return new Response.ProbeAnswer(
                from,
                Term.of(4),
                leader.state().id(),
                leader.state().election().nonce(),
                Replicas.id(last),
                Optional.empty(),
                Optional.of(founding),
                Optional.empty());
    }

    private void silentLocalReplica(Standing... others) {
        while (leader.phase() != LeaderPhase.PROBING) leader.after(50);
        for (Standing from : others) answer(from);
        leader.after(1_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("V20 L12 A local replica that misses several pre-votes transfers leadership")
    void anUnresponsiveLocalReplicaTransfersLeadership() {
        silentLocalReplica(asVoter(R2), asVoter(R3));
        silentLocalReplica(asVoter(R2), asVoter(R3));
        assertThat(leader.actions(LeaderAction.HandOver.class)).isEmpty();
        silentLocalReplica(asVoter(R2), asVoter(R3));
        assertThat(leader.actions(LeaderAction.HandOver.class)).hasSize(1);
        assertThat(leader.actions(LeaderAction.HandOver.class).get(0).reason()).contains("r1");
    }

    @Test
    @DisplayName(
            "L12 A vote that is held only because of a restart does not reset the failure count")
    void aVoteHeldAfterARestartDoesNotResetTheFailureCount() {
        silentLocalReplica(asVoter(R2), asVoter(R3));
        silentLocalReplica(asVoter(R2), asVoter(R3));
        long before = leader.state().retryState().failures();
        while (leader.phase() != LeaderPhase.PROBING) leader.after(50);
        answer(asVoter(R2));
        hearing(asVoter(R1), LeaderId.SPENT);
        assertThat(leader.reason()).contains("may hold its vote for a lease");
        assertThat(leader.state().retryState().failures()).isEqualTo(before).isEqualTo(2);
    }

    @Test
    @DisplayName("V20 An unresponsive local replica keeps its leader without a quorum of voters")
    void anUnresponsiveLocalReplicaStaysWithoutAQuorumOfVoters() {
        for (int i = 0; i < 5; i++) {
            silentLocalReplica(asVoter(R2), asRecovering(R3));
            assertThat(leader.actions(LeaderAction.HandOver.class)).isEmpty();
        }
        assertThat(leader.reason())
                .startsWith(
                        "no quorum: too few responding replicas hold this group's data: r2 is a"
                                + " voter");
    }

    @Test
    void anUnresponsiveLocalReplicaStaysWhileAnotherLeaderIsAlive() {
        for (int i = 0; i < 5; i++) {
            while (leader.phase() != LeaderPhase.PROBING) leader.after(50);
            hearing(asVoter(R2), L3);
            answer(asVoter(R3));
            leader.after(1_000);
            assertThat(leader.actions(LeaderAction.HandOver.class)).isEmpty();
        }
    }

    @Test
    void aLocalReplicaThatRespondsIsNotUnresponsiveHoweverOftenItFails() {
        for (int i = 0; i < 5; i++) {
            silentLocalReplica(asVoter(R1));
            assertThat(leader.actions(LeaderAction.HandOver.class)).isEmpty();
        }
    }

    @Test
    @DisplayName("V14 Voters of two groups make no quorum together")
    void votersOfTwoGroupsMakeNoQuorum() {
        leader.on(of(asVoter(R1), Replicas.founding("g2", 2), "2/1"));
        leader.on(of(asVoter(R2), Replicas.founding("g3", 3), "3/1"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        leader.after(1_000);
        assertThat(leader.reason()).contains("g:g2").contains("g:g3");
    }

    @Test
    @DisplayName("V18 While all logs are empty, the voters of the newest bootstrap are counted")
    void theVotersOfTheNewestBootstrapAreCounted() {
        leader.on(of(asVoter(R1), Replicas.founding("g3", 3), "0/0"));
        leader.on(of(asVoter(R2), Replicas.founding("g2", 2), "0/0"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        leader.on(of(asVoter(R3), Replicas.founding("g3", 3), "0/0"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    @DisplayName(
            "V18 V20 A local replica of another group than the best log's transfers leadership")
    void aLocalReplicaOfAnotherGroupTransfersLeadership() {
        leader.on(of(asVoter(R1), Replicas.founding("g9", 9), "0/0"));
        leader.on(of(asVoter(R2), Replicas.founding("g2", 2), "2/1"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        leader.on(of(asVoter(R3), Replicas.founding("g2", 2), "2/1"));
        assertThat(leader.actions(LeaderAction.HandOver.class)).hasSize(1);
    }
}
