package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.L3;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.internal.replica.ReplicaScene.following;
import static io.ringfence.protocol.internal.replica.ReplicaScene.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.StreamId;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A replica holds its vote for a leader that serves lease reads. */
class ReplicaLeaseTest {
    private static final long LEASE = 400;

    /** The lease plus 10%, and a margin for rounding. */
    private static final long HELD = 442;

    /** Follows L1 in term 5. The hold that follows every start has expired. */
    private final ReplicaScene r2 =
            following(5, "1/1 1/2", 1).leasing(LEASE).at(0).at(HELD).on(hold(LEASE));

    private static Message.HoldVote hold(long millis) {
        return new Message.HoldVote(Term.of(5), L1, new StreamId(1), new Round(3), millis);
    }

    private void assertHeld(LeaderId asker) {
        r2.on(requestVote(6, asker));
        assertThat(r2.response(Response.Refused.class).reason()).contains("lease");
        assertThat(r2.events()).isEmpty();
        assertThat(r2.state().term()).isEqualTo(Term.of(5));
    }

    private void assertFree(LeaderId asker) {
        r2.on(requestVote(6, asker));
        assertThat(r2.response()).isInstanceOf(Response.Granted.class);
    }

    @Test
    void aHoldIsAcknowledgedWithoutAWrite() {
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response())
                .isEqualTo(
                        new Response.VoteHeld(
                                asVoter(R2), Term.of(5), L1, new StreamId(1), new Round(3)));
    }

    @Test
    @DisplayName("L18 No other candidate gets the vote until the lease has certainly expired")
    void noOtherCandidateGetsTheVoteDuringTheLease() {
        assertHeld(L2);
        r2.at(1_000);
        assertHeld(L2);
        r2.at(1_000 + HELD - 1);
        assertHeld(L3);
        r2.at(1_000 + HELD);
        assertFree(L2);
    }

    @Test
    @DisplayName(
            "§13.14 The time is counted from the next tick: the last may be from before a pause")
    void theTimeIsCountedFromTheNextTick() {
        r2.at(60_000);
        assertHeld(L2);
        r2.at(60_000 + HELD);
        assertFree(L2);
    }

    @Test
    void aPreVoteResponseNamesTheLeaseHolder() {
        r2.at(1_000).at(1_000 + HELD - 1);
        r2.on(new Message.Probe(new Nonce(1), L2, Replicas.ROSTER));
        assertThat(r2.response(Response.ProbeAnswer.class).hears()).contains(L1);
        r2.at(1_000 + HELD + ReplicaScene.ELECTION_TIMEOUT_MILLIS);
        r2.on(new Message.Probe(new Nonce(2), L2, Replicas.ROSTER));
        assertThat(r2.response(Response.ProbeAnswer.class).hears()).isEmpty();
    }

    @Test
    void theNextCampaignOfTheSameNodeGetsTheVoteAtOnce() {
        assertFree(new LeaderId(R1, "L9"));
    }

    @Test
    @DisplayName("§13.14 Only the old leader can release the vote early")
    void onlyTheOldLeaderReleasesTheVote() {
        r2.on(new Message.HoldVote(Term.of(5), L3, new StreamId(1), Round.ZERO, 0));
        assertHeld(L2);
        r2.on(hold(0));
        assertFree(L2);
    }

    @Test
    @DisplayName("§13.14 After a restart no candidate gets a vote for the length of a lease")
    void aRestartedReplicaWaitsForOneLease() {
        ReplicaScene again = r2.restarted().leasing(LEASE);
        assertThat(again.on(requestVote(6, L2)).response()).isInstanceOf(Response.Refused.class);
        LeaderId same = new LeaderId(R1, "L9");
        again.at(5_000).at(5_000 + HELD - 1);
        assertThat(again.on(requestVote(6, same)).response()).isInstanceOf(Response.Refused.class);
        again.at(5_000 + HELD);
        assertThat(again.on(requestVote(6, L2)).response()).isInstanceOf(Response.Granted.class);
    }

    @Test
    void anEarlierVoteIsRepeatedAfterARestart() {
        r2.on(hold(0)).on(requestVote(6, L2));
        ReplicaScene again = r2.restarted().leasing(LEASE).on(requestVote(6, L2));
        assertThat(again.response()).isInstanceOf(Response.Granted.class);
        assertThat(again.events()).isEmpty();
    }

    @Test
    void aReplicaThatNeverHadALeaderVotesAtOnce() {
        ReplicaScene fresh = ReplicaScene.of(Replicas.unfounded(R2)).leasing(LEASE);
        assertThat(fresh.on(requestVote(1, L1)).response()).isInstanceOf(Response.Granted.class);
    }

    @Test
    void aLeaseLongerThanTheLocalSettingIsRejected() {
        r2.on(hold(0)).on(hold(LEASE + 1));
        assertThat(r2.response(Response.Refused.class).reason())
                .contains("401 ms")
                .contains("400 ms");
        assertFree(L2);
    }

    @Test
    void inAGroupWithoutLeaseReadsNoVoteIsHeld() {
        ReplicaScene plain = following(5, "1/1", 1).on(hold(LEASE));
        assertThat(plain.response()).isInstanceOf(Response.Refused.class);
        assertThat(plain.on(requestVote(6, L2)).response()).isInstanceOf(Response.Granted.class);
        assertThat(plain.restarted().on(requestVote(7, L3)).response())
                .isInstanceOf(Response.Granted.class);
    }
}
