package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.L3;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.recovering;
import static io.ringfence.protocol.Replicas.unfounded;
import static io.ringfence.protocol.Replicas.voter;
import static io.ringfence.protocol.internal.replica.ReplicaScene.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** One vote per term, persisted before it is sent; and pre-votes, which change nothing. */
class ReplicaVoteTest {
    private static ReplicaScene votedFor(LeaderId leader, long term) {
        return ReplicaScene.of(voter(R2, term, Optional.of(leader), "1/1 1/2", 1));
    }

    @Test
    @DisplayName("V2 The vote of a newer term is granted, and written first")
    void aNewerTermIsGranted() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 3, "1/1 1/2")).on(requestVote(7, L1));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(7), L1)));
        assertThat(r2.response())
                .isEqualTo(
                        new Response.Granted(
                                asVoter(R2),
                                Term.of(7),
                                L1,
                                id("1/2"),
                                Optional.empty(),
                                Index.ZERO,
                                Optional.of(Replicas.FOUNDING),
                                Optional.empty(),
                                Optional.empty()));
        assertThat(r2.state().vote()).contains(L1);
    }

    @Test
    @DisplayName("V2 V4 The free vote of an equal term is granted, and written first")
    void theFreeVoteOfAnEqualTermIsGranted() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).on(requestVote(7, L1));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(7), L1)));
        assertThat(r2.response()).isInstanceOf(Response.Granted.class);
    }

    @Test
    @DisplayName("V2 §13.10 Granted L1@7: L2@7 is told that the vote is taken, and nothing changes")
    void aSpentVoteIsDeniedWithItsOwnResponse() {
        ReplicaScene r2 = votedFor(L1, 7).on(requestVote(7, L2));
        assertThat(r2.response())
                .isEqualTo(new Response.VoteTaken(asVoter(R2), Term.of(7), L2, L1));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions()).hasSize(1);
        assertThat(r2.state().vote()).contains(L1);
    }

    @Test
    @DisplayName("V2 Granted L1@7: L1@7 asked again is granted, and nothing is written twice")
    void aRepeatedVoteRequestIsGrantedAgain() {
        ReplicaScene r2 = votedFor(L1, 7).on(requestVote(7, L1));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response(Response.Granted.class).leader()).isEqualTo(L1);
    }

    @Test
    @DisplayName("V2 Granted L1@7: L2@8 is granted")
    void aNewerTermFreesTheVote() {
        ReplicaScene r2 = votedFor(L1, 7).on(requestVote(8, L2));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(8), L2)));
        assertThat(r2.response()).isInstanceOf(Response.Granted.class);
    }

    @Test
    @DisplayName("V2 Granted L1@7: anyone at 6 is fenced, L1 too")
    void anOlderTermIsFencedForAnyCandidate() {
        for (LeaderId leader : List.of(L1, L2, L3)) {
            ReplicaScene r2 = votedFor(L1, 7).on(requestVote(6, leader));
            assertThat(r2.response())
                    .isEqualTo(
                            new Response.Fenced(
                                    asVoter(R2), Term.of(7), leader, Boundary.VOTE, Term.of(6)));
            assertThat(r2.events()).isEmpty();
        }
    }

    @Test
    @DisplayName("V3 The vote outlives the process")
    void theVoteOutlivesTheProcess() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 3, "1/1")).on(requestVote(7, L1));
        r2 = r2.restarted().on(requestVote(7, L2));
        assertThat(r2.response()).isInstanceOf(Response.VoteTaken.class);
        assertThat(r2.state().vote()).contains(L1);
    }

    @Test
    @DisplayName("V17 The vote is spent on the followed leader, without a vote request")
    void theVoteIsSpentOnTheLeaderFollowed() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 3, "1/1")).on(ReplicaScene.open(7, L1, 1));
        r2.on(requestVote(7, L2));
        assertThat(r2.response(Response.VoteTaken.class).takenBy()).isEqualTo(L1);
    }

    @Test
    void aRecoveringReplicaDeniesItsVoteButAdoptsTheNewerTerm() {
        ReplicaScene r2 = ReplicaScene.of(recovering(R2, 3)).on(requestVote(7, L2));
        assertThat(r2.events()).isEqualTo(List.of(new Event.TermAdvanced(Term.of(7))));
        Response.Refused refused = r2.response(Response.Refused.class);
        assertThat(refused.boundary()).isEqualTo(Boundary.VOTE);
        assertThat(refused.term()).isEqualTo(Term.of(7));
        assertThat(refused.reason()).contains("a recovering replica grants nothing");
        assertThat(r2.state().vote()).isEmpty();
    }

    @Test
    void aQuarantinedReplicaGrantsNothing() {
        ReplicaState damaged = voter(R2, 3, "1/1").apply(new Event.Quarantined("damage"));
        ReplicaScene r2 = ReplicaScene.of(damaged).on(requestVote(3, L2));
        assertThat(r2.response()).isInstanceOf(Response.Refused.class);
        assertThat(r2.events()).isEmpty();
    }

    @Test
    void aReplicaInNoGroupVotesForABootstrapAndReportsItsStatus() {
        ReplicaScene r2 = ReplicaScene.of(unfounded(R2)).on(requestVote(1, L1));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(1), L1)));
        Response.Granted granted = r2.response(Response.Granted.class);
        assertThat(granted.from().kind()).isEqualTo(Standing.Kind.UNFOUNDED);
        assertThat(granted.founding()).isEmpty();
        assertThat(granted.last()).isEqualTo(EntryId.ZERO);
    }

    @Test
    @DisplayName(
            "V14 A candidate with other initial voters is rejected with both rosters named, and"
                    + " raises the fence")
    void anotherRosterIsRejectedWithBothNamed() {
        Roster other = Roster.of("g", "r1", "r2", "r4");
        ReplicaScene r2 = ReplicaScene.of(Replicas.unfounded(R2));
        r2.on(new Message.RequestVote(Term.of(7), L1, other));
        assertThat(r2.events()).isEqualTo(List.of(new Event.TermAdvanced(Term.of(7))));
        assertThat(r2.response(Response.Refused.class).reason())
                .contains("g[r1,r2,r3]")
                .contains("g[r1,r2,r4]");
        r2.on(new Message.RequestVote(Term.of(7), L1, other));
        assertThat(r2.events()).isEmpty();
    }

    @Test
    void inAnExistingGroupOnlyTheNameIsCompared() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 3, "1/1"));
        r2.on(new Message.RequestVote(Term.of(7), L1, Roster.of("h", "r1", "r2", "r3")));
        assertThat(r2.response(Response.Refused.class).reason()).contains("h[r1,r2,r3]");
        r2.on(new Message.RequestVote(Term.of(8), L1, Roster.joining("g")));
        assertThat(r2.response(Response.Granted.class).term()).isEqualTo(Term.of(8));
    }

    @Test
    void aVoteReportsTheDurableCommitIndex() {
        ReplicaScene r2 = votedFor(L1, 7).on(requestVote(8, L2));
        assertThat(r2.response(Response.Granted.class).commitIndex()).isEqualTo(Index.of(1));
    }

    private static Message.Probe probe(Roster roster) {
        return new Message.Probe(new Nonce(42), L2, roster);
    }

    @Test
    @DisplayName(
            "V12 A pre-vote writes nothing, and changes neither the volatile state nor the term")
    void aPreVoteChangesNothing() {
        ReplicaScene r2 = ReplicaScene.following(7, "1/1 1/2", 1);
        ReplicaState state = r2.state();
        VolatileState volatileState = r2.volatileState();
        r2.on(probe(Replicas.ROSTER));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.state()).isEqualTo(state);
        assertThat(r2.volatileState()).isEqualTo(volatileState);
        assertThat(r2.response())
                .isEqualTo(
                        new Response.ProbeAnswer(
                                asVoter(R2),
                                Term.of(7),
                                L2,
                                new Nonce(42),
                                id("1/2"),
                                Optional.of(L1),
                                Optional.of(Replicas.FOUNDING),
                                Optional.empty()));
    }

    @Test
    @DisplayName("V14 A pre-vote with another roster is rejected with both named")
    void aPreVoteWithAnotherRosterIsRejected() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 3, "1/1"));
        r2.on(probe(Roster.of("h", "r1", "r2", "r3")));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response(Response.Refused.class).reason())
                .contains("g[r1,r2,r3]")
                .contains("h[r1,r2,r3]");
        assertThat(r2.response().leader()).isEqualTo(L2);
    }

    private static Optional<LeaderId> heardBy(ReplicaScene scene) {
        return scene.on(probe(Replicas.ROSTER)).response(Response.ProbeAnswer.class).hears();
    }

    @Test
    void aLeaderCountsAsAliveUntilTheElectionTimeout() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).at(500);
        r2.on(ReplicaScene.open(7, L1, 1));
        assertThat(heardBy(r2.at(500 + 999))).contains(L1);
        assertThat(heardBy(r2.at(500 + 1_000))).isEmpty();
        r2.on(ReplicaScene.append(7, L1, "1/1", "", 0));
        assertThat(heardBy(r2.at(500 + 1_999))).contains(L1);
    }

    /** Like a timeout: nothing is written, the stream stays open, and later messages count. */
    @Test
    void aLeaderWhoseNodeIsLostIsNotWaitedFor() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).at(500);
        r2.on(ReplicaScene.open(7, L1, 1));
        assertThat(heardBy(r2.on(new MembershipMessage.LeaderNodeLost(L3.replica()))))
                .as("another's home")
                .contains(L1);
        assertThat(r2.on(new MembershipMessage.LeaderNodeLost(L1.replica())).events()).isEmpty();
        assertThat(heardBy(r2)).isEmpty();
        r2.on(ReplicaScene.append(7, L1, "1/1", "", 0));
        assertThat(heardBy(r2)).as("it lives after all").contains(L1);
    }

    @Test
    void aLostNodeIsIgnoredWithoutALeader() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).at(500);
        assertThat(r2.on(new MembershipMessage.LeaderNodeLost(L3.replica())).actions()).isEmpty();
    }

    @Test
    void aLeaderOfAnOlderTermDoesNotCountAsAlive() {
        ReplicaScene r2 = ReplicaScene.following(7, "1/1", 0).on(requestVote(8, L3));
        assertThat(heardBy(r2)).isEmpty();
    }

    @Test
    void afterARestartNoLeaderCountsAsAlive() {
        assertThat(heardBy(ReplicaScene.following(7, "1/1", 0).restarted())).isEmpty();
    }

    @Test
    void aVoteAloneMakesNoLeader() {
        assertThat(heardBy(votedFor(L1, 7))).isEmpty();
    }
}
