package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Samples;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A leader steps down at once, and gives each pending request one outcome. */
class LeaderStepDownTest {
    /** Serving epoch 5; the fence at 2; 2 appends in flight to each at most. */
    private final LeaderFixture leader = LeaderFixture.serving("1/1");

    static Stream<Response> newerAnswers() {
        return Samples.answers(Term.of(6), Replicas.L3).stream();
    }

    private Index unsentFrom() {
        List<LeaderAction.Abandon> abandoned = leader.actions(LeaderAction.Abandon.class);
        assertThat(abandoned).hasSize(1);
        return abandoned.get(0).unsentFrom();
    }

    private void superseded() {
        leader.on(leader.fenced(R3, 6));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("F10 Every kind of answer has a sample")
    void everyKindOfResponseHasASample() {
        assertThat(newerAnswers().<Class<?>>map(Object::getClass).toList())
                .containsExactlyInAnyOrderElementsOf(Samples.kindsOf(Response.class));
    }

    @ParameterizedTest
    @MethodSource("newerAnswers")
    @DisplayName("F10 L1 A newer term in any response, even to another leader, ends the leadership")
    void aNewerTermInAnyResponseEndsTheLeadership(Response answer) {
        leader.on(answer);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.published())
                .isEqualTo(
                        List.of(
                                new ServingState.NotServing(
                                        "superseded: r2 is at epoch 6, ours was 5")));
        assertThat(leader.state().replication()).isEmpty();
        assertThat(leader.state().highest()).isEqualTo(Term.of(6));
    }

    @Test
    void anEqualOrOlderTermEndsNothing() {
        for (Response answer : Samples.answers(Term.of(5), Replicas.L3)) leader.on(answer);
        for (Response answer : Samples.answers(Term.of(4), Replicas.L3)) leader.on(answer);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    @DisplayName("L11 Without a quorum it steps down within the check-quorum interval")
    void withoutAQuorumItStepsDown() {
        for (int i = 0; i < 9; i++) leader.after(100).acknowledged(R1, 2);
        leader.after(99);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
        leader.after(1);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason())
                .isEqualTo("lost the quorum: 1 of 3 replicas answered in the last 1000 ms");
    }

    @Test
    @DisplayName("L11 With a quorum the leader stays, whichever follower is unresponsive")
    void withAQuorumItStays() {
        for (int i = 0; i < 50; i++) leader.after(100).acknowledged(R1, 2).acknowledged(R3, 2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    @DisplayName("L12 An unresponsive local replica ends the leadership, even with a quorum")
    void anUnresponsiveLocalReplicaEndsTheLeadership() {
        for (int i = 0; i < 9; i++) leader.after(100).acknowledged(R2, 2).acknowledged(R3, 2);
        leader.after(100);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).contains("the local replica r1 was silent for 1000 ms");
    }

    @Test
    @DisplayName(
            "L13 A pause longer than the interval ends the leadership with the first tick after")
    void aLongPauseEndsTheLeadership() {
        leader.after(30_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("§13.11 Recovering replicas do not count for check-quorum")
    void recoveringReplicasDoNotCountForCheckQuorum() {
        leader.streamUnknown(R2).opened(asRecovering(R2), "0/0");
        for (int i = 0; i < 9; i++) {
            leader.after(100).acknowledged(R1, 2).acknowledged(asRecovering(R2), 1, Round.ZERO);
        }
        leader.after(100);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).startsWith("lost the quorum: 1 of 3");
    }

    @Test
    @DisplayName("L11 A fencing leader without a quorum steps down too")
    void aFencingLeaderWithoutAQuorumStepsDown() {
        LeaderFixture fencing = LeaderFixture.fencing("1/1").opened(asVoter(R1), "1/1");
        for (int i = 0; i < 9; i++) fencing.after(100).acknowledged(R1, 2);
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.FENCING);
        fencing.after(100);
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    void sentEntriesAreUnknownAndUnsentOnesAreRejected() {
        for (long i = 3; i <= 8; i++) leader.propose(i);
        superseded();
        assertThat(unsentFrom()).isEqualTo(Index.of(7));
    }

    @Test
    void anEntrySentToOnlyOneReplicaIsUnknown() {
        for (long i = 3; i <= 12; i++) leader.propose(i);
        leader.acknowledged(R3, 4);
        superseded();
        assertThat(unsentFrom()).isEqualTo(Index.of(10));
    }

    @Test
    void withNothingPendingNothingIsUnsent() {
        superseded();
        assertThat(unsentFrom()).isEqualTo(Index.of(3));
    }

    @Test
    void noAcceptedEntryPrecedesTheNoOp() {
        LeaderFixture fencing = LeaderFixture.fencing("1/1 1/2");
        fencing.on(fencing.fenced(R2, 6));
        List<LeaderAction.Abandon> abandoned = fencing.actions(LeaderAction.Abandon.class);
        assertThat(abandoned).hasSize(1);
        assertThat(abandoned.get(0).unsentFrom()).isEqualTo(Index.of(3));
    }

    @Test
    @DisplayName("C3 Each read that waits is rejected once, and nothing more comes for it")
    void eachReadIsRejectedOnce() {
        leader.read(1).read(2);
        superseded();
        assertThat(leader.actions(LeaderAction.Reject.class)).hasSize(2);
        leader.on(leader.fenced(R2, 7));
        assertThat(leader.actions()).isEmpty();
        leader.after(1);
        assertThat(leader.actions(LeaderAction.Reject.class)).isEmpty();
        assertThat(leader.actions(LeaderAction.Abandon.class)).isEmpty();
    }

    @Test
    void afterwardsRequestsAreRejectedWithTheReason() {
        superseded();
        Rejection why = new Rejection.NotServing("superseded: r3 is at epoch 6, ours was 5");
        assertThat(leader.propose(1).actions()).isEqualTo(List.of(new LeaderAction.Reject(1, why)));
        assertThat(leader.read(2).actions()).isEqualTo(List.of(new LeaderAction.Reject(2, why)));
    }

    @Test
    @DisplayName("L4 A superseded leader gives its rival time to serve before the next pre-vote")
    void theNextPreVoteFollowsAfterABackoff() {
        superseded();
        long pause = leader.state().wakeAtMillis() - leader.state().clock().nowMillis();
        assertThat(pause).isBetween(500L, 1_000L);
        leader.after(pause);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        assertThat(leader.sentTo(R2, Message.Probe.class)).hasSize(1);
    }

    @Test
    @DisplayName("C3 An entry sent on a stream that was then reopened is unknown, not rejected")
    void anEntrySentOnAnOlderStreamIsUnknown() {
        leader.propose(1);
        for (ReplicaId each : Replicas.ROSTER.voters()) leader.streamUnknown(each);
        superseded();
        assertThat(unsentFrom()).isEqualTo(Index.of(4));
    }

    @Test
    @DisplayName("C3 An entry that is about to be resent is unknown, not rejected")
    void anEntryAboutToBeResentIsUnknown() {
        for (long i = 3; i <= 5; i++) leader.propose(i);
        leader.acknowledged(R2, 4);
        leader.mismatched(asVoter(R2), 3).streamUnknown(R2);
        superseded();
        assertThat(unsentFrom()).isEqualTo(Index.of(6));
    }

    @Test
    @DisplayName("N11 A local replica that became a recovering replica ends the leadership")
    void aRecoveringLocalReplicaEndsTheLeadership() {
        Standing damaged = new Standing(R1, incarnation(R1).next(), Standing.Kind.RECOVERING);
        leader.streamUnknown(R1).opened(damaged, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
        leader.after(1);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).isEqualTo("the local replica r1 is not a voter now");
    }

    @Test
    @DisplayName("L10 Responses from a replica outside the group are counted and ignored")
    void responsesFromOutsideTheGroupAreIgnored() {
        ReplicaId r9 = ReplicaId.of("r9");
        Standing stranger = new Standing(r9, incarnation(r9), Standing.Kind.VOTER);
        LeaderId id = leader.state().id();
        leader.on(new Response.StreamUnknown(stranger, Term.of(5), id, new StreamId(1)));
        leader.on(
                new Response.Appended(
                        stranger,
                        Term.of(5),
                        id,
                        new StreamId(1),
                        Index.of(2),
                        Round.ZERO,
                        Report.NONE));
        leader.on(new Response.VoteTaken(stranger, Term.of(9), id, Replicas.L3));
        assertThat(leader.state().lateAnswers()).isEqualTo(3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(leader.state().highest()).isEqualTo(Term.of(5));
    }

    @Test
    @DisplayName("F16 A forced new epoch ends the leadership, and the next tick starts a pre-vote")
    void aNewEpochOnDemand() {
        LeaderId before = leader.state().id();
        leader.propose(1).read(2).on(new Local.Promote());
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).isEqualTo("an operator asked for a new epoch");
        assertThat(leader.actions(LeaderAction.Abandon.class)).hasSize(1);
        assertThat(leader.actions(LeaderAction.Reject.class))
                .extracting(LeaderAction.Reject::request)
                .containsExactly(2L);
        leader.after(0);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        assertThat(leader.state().id()).isNotEqualTo(before);
    }

    @Test
    @DisplayName("F16 A leader's own earlier heartbeats do not block its campaign")
    void aLeadersOwnEarlierEpochDoesNotBlockItsCampaign() {
        Optional<LeaderId> itself = Optional.of(leader.state().id());
        leader.on(new Local.Promote()).after(0);
        leader.on(leader.probeAnswer(asVoter(R1), 5, "5/2", itself));
        leader.on(leader.probeAnswer(asVoter(R2), 5, "5/2", itself));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        assertThat(leader.state().term()).isEqualTo(Term.of(6));
    }

    @Test
    @DisplayName("F16 A leader that is not serving ignores the request for a new epoch")
    void onlyAServingLeaderStartsANewEpochOnDemand() {
        LeaderFixture fencing = LeaderFixture.fencing("1/1");
        LeaderState before = fencing.state();
        fencing.on(new Local.Promote());
        assertThat(fencing.state()).isEqualTo(before);
        assertThat(fencing.actions(LeaderAction.class)).isEmpty();
    }
}
