package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.Round;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A leader answers reads by itself while a quorum holds its votes for it. */
class LeaderLeaseTest {
    /** Serving epoch 5, commit index 2; it just asked for a lease of 400 ms. */
    private final LeaderFixture leader = LeaderFixture.serving("1/1").leasing(400).after(10);

    private final Round first = asked(R1).get(0).round();

    private List<Message.HoldVote> asked(ReplicaId of) {
        return leader.sentTo(of, Message.HoldVote.class);
    }

    private void assertByLease(long request, long sinceMillis) {
        leader.leaseRead(request, sinceMillis, 0);
        assertThat(leader.actions()).hasSize(1);
        assertAllowed(request);
    }

    private void assertAllowed(long request) {
        assertThat(leader.allowedReads())
                .containsExactly(new LeaderAction.AllowRead(request, Index.of(2), ReadTime.ZERO));
    }

    private void assertByRound(long request) {
        assertThat(leader.actions(LeaderAction.AllowRead.class)).isEmpty();
        assertThat(leader.sentTo(R3, Message.Append.class)).hasSize(1);
        leader.confirmed(R1).confirmed(R2);
        assertAllowed(request);
    }

    @Test
    void theLeaseIsRenewedAfterAQuarterOfItsDuration() {
        for (ReplicaId each : Replicas.ROSTER.voters()) {
            assertThat(asked(each)).extracting(Message.HoldVote::millis).containsExactly(400L);
        }
        assertThat(leader.after(99).sentTo(R2, Message.HoldVote.class)).isEmpty();
        assertThat(leader.after(1).sentTo(R2, Message.HoldVote.class))
                .extracting(Message.HoldVote::round)
                .containsExactly(first.next());
    }

    @Test
    void aQuorumOfHeldVotesAnswersReadsAtOnce() {
        leader.held(asVoter(R1), first).held(asVoter(R2), first);
        assertByLease(1, 0);
        assertByLease(2, 399);
    }

    @Test
    void withoutAQuorumAReadIsConfirmedLikeAnyOther() {
        leader.held(asVoter(R1), first).held(asRecovering(R2), first).leaseRead(1, 0, 0);
        assertByRound(1);
    }

    @Test
    @DisplayName(
            "F18 The lease needs the local replica's vote, so that its replacement waits for it")
    void theLeaseNeedsTheLocalReplicasVote() {
        leader.held(asVoter(R2), first).held(asVoter(R3), first).leaseRead(1, 0, 0);
        assertByRound(1);
    }

    @Test
    @DisplayName("§13.14 A lease runs from the sending of its round, not from the answer")
    void aLeaseCountsFromWhenItWasRequested() {
        leader.after(300).held(asVoter(R1), first).held(asVoter(R2), first);
        assertByLease(1, 99);
        leader.leaseRead(2, 100, 0);
        assertByRound(2);
    }

    @Test
    @DisplayName("§13.14 A pause since the last tick voids it before the answer, not after")
    void aPauseVoidsTheLeaseBeforeTheAnswer() {
        leader.held(asVoter(R1), first).held(asVoter(R2), first);
        leader.leaseRead(1, 30_000, 0);
        assertByRound(1);
    }

    @Test
    @DisplayName("§13.14 A wall clock that shows a suspend also voids the lease")
    void aSuspendedMachineHasNoLease() {
        leader.held(asVoter(R1), first).held(asVoter(R2), first);
        leader.leaseRead(1, 5, 30_000);
        assertByRound(1);
    }

    @Test
    void aLateAnswerNeverShortensTheLease() {
        leader.after(200);
        leader.held(asVoter(R1), first.next()).held(asVoter(R2), first.next());
        leader.held(asVoter(R1), first).held(asVoter(R2), first);
        assertByLease(1, 399);
    }

    @Test
    @DisplayName(
            "§13.14 A leader releases its lease for a leadership transfer, and never renews it")
    void aLeadershipTransferReleasesTheLease() {
        leader.held(asVoter(R1), first).held(asVoter(R2), first).on(new Local.EndLease());
        assertThat(asked(R3)).extracting(Message.HoldVote::millis).containsExactly(0L);
        leader.leaseRead(1, 0, 0);
        assertByRound(1);
        assertThat(leader.after(400).sentTo(R2, Message.HoldVote.class)).isEmpty();
        leader.held(asVoter(R1), first).held(asVoter(R2), first).leaseRead(2, 0, 0);
        assertByRound(2);
    }

    @Test
    void aNewEpochReleasesTheLease() {
        leader.held(asVoter(R1), first).held(asVoter(R2), first).on(new Local.Promote());
        assertThat(asked(R2)).extracting(Message.HoldVote::millis).containsExactly(0L);
        leader.leaseRead(1, 0, 0);
        assertThat(leader.actions(LeaderAction.Reject.class)).hasSize(1);
    }

    @Test
    void aGroupWithoutLeaseReadsRequestsNoLease() {
        LeaderFixture plain = LeaderFixture.serving("1/1").after(10);
        assertThat(plain.sentTo(R2, Message.HoldVote.class)).isEmpty();
        plain.leaseRead(1, 0, 0);
        assertThat(plain.actions(LeaderAction.AllowRead.class)).isEmpty();
        plain.confirmed(R1).confirmed(R2);
        assertThat(plain.actions(LeaderAction.AllowRead.class)).hasSize(1);
        plain.on(new Local.Promote());
        assertThat(plain.sentTo(R2, Message.HoldVote.class)).isEmpty();
    }
}
