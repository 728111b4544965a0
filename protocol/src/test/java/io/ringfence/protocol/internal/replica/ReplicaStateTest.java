package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.incarnation;
import static io.ringfence.protocol.Replicas.log;
import static io.ringfence.protocol.Replicas.readmission;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static io.ringfence.protocol.Replicas.unfounded;
import static io.ringfence.protocol.Replicas.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A replica's persistent state: the effect of each event, and the corrections at recovery. */
class ReplicaStateTest {
    private static ReplicaState fold(Event... events) {
        return ReplicaRules.fold(ReplicaState.blank(R2), List.of(events));
    }

    private static Event started() {
        return new Event.Started(incarnation(R2));
    }

    private static Event founded() {
        return new Event.GroupFounded(FOUNDING);
    }

    private static Event appended(String previous, String entries, long commit) {
        return new Event.EntriesAppended(id(previous), entries(entries), Index.of(commit));
    }

    @Test
    void aBlankReplicaIsInNoGroup() {
        ReplicaState blank = ReplicaState.blank(R2);
        assertThat(blank.term()).isEqualTo(Term.ZERO);
        assertThat(blank.vote()).isEmpty();
        assertThat(blank.incarnation()).isEmpty();
        assertThat(blank.standing().kind()).isEqualTo(Standing.Kind.UNFOUNDED);
        assertThat(blank.log()).isEqualTo(Log.EMPTY);
    }

    @Test
    @DisplayName("V1 Term 7 with a vote, then 8 with none: recovered as written")
    void termAndVoteAreRecoveredAsWritten() {
        Event vote = new Event.VoteGranted(Term.of(7), L1);
        ReplicaState at7 = fold(started(), vote);
        assertThat(at7.term()).isEqualTo(Term.of(7));
        assertThat(at7.vote()).contains(L1);
        ReplicaState at8 = fold(started(), vote, new Event.TermAdvanced(Term.of(8)));
        assertThat(at8.term()).isEqualTo(Term.of(8));
        assertThat(at8.vote()).isEmpty();
    }

    @Test
    @DisplayName("V6 Recorded term 2, last entry of epoch 5: the replica starts at 5, no vote left")
    void theTermIsNeverBehindTheLog() {
        ReplicaState floored =
                fold(
                        started(),
                        founded(),
                        new Event.VoteGranted(Term.of(2), L1),
                        appended("0/0", "1/1 5/2", 0));
        assertThat(floored.term()).isEqualTo(Term.of(5));
        assertThat(floored.vote()).contains(LeaderId.SPENT);
    }

    @Test
    @DisplayName("V6 A floor below or at the recorded term leaves term and vote as they are")
    void aFloorThatIsNoHigherLeavesTheVote() {
        ReplicaState equal = voter(R2, 5, Optional.of(L1), "1/1 5/2", 0);
        assertThat(equal.term()).isEqualTo(Term.of(5));
        assertThat(equal.vote()).contains(L1);
        ReplicaState lower = voter(R2, 6, Optional.of(L2), "1/1 5/2", 0);
        assertThat(lower.term()).isEqualTo(Term.of(6));
        assertThat(lower.vote()).contains(L2);
    }

    @Test
    @DisplayName("V6 The vote of a term that was learned from an entry is spent")
    void aTermLearnedFromAnEntryHasNoVoteLeft() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 2, "1/1 5/2"));
        r2.on(ReplicaScene.requestVote(5, L1));
        assertThat(r2.response()).isInstanceOf(Response.VoteTaken.class);
        assertThat(r2.events()).isEmpty();
        r2.on(ReplicaScene.requestVote(6, L1));
        assertThat(r2.response()).isInstanceOf(Response.Granted.class);
    }

    @Test
    @DisplayName("V8 A commit index past the end of the log is clamped to it")
    void aCommitIndexPastTheEndIsClamped() {
        assertThat(voter(R2, 5, Optional.empty(), "1/1 1/2", 9).commitIndex())
                .isEqualTo(Index.of(2));
        assertThat(voter(R2, 5, Optional.empty(), "", 9).commitIndex()).isEqualTo(Index.ZERO);
        assertThat(fold(started(), founded(), appended("0/0", "1/1", 7)).commitIndex())
                .isEqualTo(Index.of(1));
    }

    @Test
    void aBootstrappedReplicaVotesAsItsCurrentIncarnation() {
        ReplicaState voter = fold(started(), founded());
        assertThat(voter.standing()).isEqualTo(Replicas.asVoter(R2));
        assertThat(voter.founding()).contains(FOUNDING);
        assertThat(voter.admitted()).contains(incarnation(R2));
    }

    @Test
    @DisplayName("V18 A bootstrap of a higher term supersedes a provisional one")
    void aNewerBootstrapSupersedes() {
        Founding newer = Replicas.founding("g2", 4);
        ReplicaState voter = fold(started(), founded(), new Event.GroupFounded(newer));
        assertThat(voter.founding()).contains(newer);
        assertThat(voter.standing().isVoter()).isTrue();
    }

    @Test
    void anAppendReplacesEverythingAfterItsPreviousEntry() {
        ReplicaState after =
                fold(
                        started(),
                        founded(),
                        appended("0/0", "1/1 1/2 1/3", 1),
                        new Event.TermAdvanced(Term.of(2)),
                        appended("1/1", "2/2", 1));
        assertThat(after.log()).isEqualTo(log("1/1 2/2"));
        assertThat(after.commitIndex()).isEqualTo(Index.of(1));
    }

    @Test
    void aQuarantinedReplicaRecoversAsItsNextIncarnation() {
        ReplicaState quarantined =
                fold(
                        started(),
                        founded(),
                        appended("0/0", "1/1", 1),
                        new Event.Quarantined("damage"));
        assertThat(quarantined.standing())
                .isEqualTo(new Standing(R2, incarnation(R2).next(), Standing.Kind.RECOVERING));
        assertThat(quarantined.recovery())
                .isEqualTo(new ReplicaState.Recovery(Optional.of("damage"), false));
        assertThat(quarantined.log()).isEqualTo(log("1/1"));
        assertThat(quarantined.founding()).contains(FOUNDING);
    }

    @Test
    @DisplayName("M10.8 A recovering replica joins as its next incarnation, a new one as its first")
    void aRecoveringReplicaJoinsAsItsNextIncarnation() {
        Event.Joined joined = new Event.Joined(FOUNDING, id("1/5"));
        ReplicaState recovering =
                fold(started(), founded(), new Event.Quarantined("damage"), joined);
        assertThat(recovering.standing())
                .isEqualTo(new Standing(R2, incarnation(R2).next().next(), Standing.Kind.VOTER));
        assertThat(recovering.since()).isEqualTo(id("1/5"));
        assertThat(fold(started(), joined).standing()).isEqualTo(Replicas.asVoter(R2));
    }

    @Test
    void aReplicaQuarantinedOutsideAGroupIsRecoveringToo() {
        ReplicaState quarantined = fold(started(), new Event.Quarantined("damage"));
        assertThat(quarantined.standing().isRecovering()).isTrue();
    }

    @Test
    @DisplayName(
            "V19 A recovering replica restarted in the middle of its rebuild is still a recovering"
                    + " replica")
    void aReplicaRestartedDuringItsRebuildIsStillRecovering() {
        ReplicaState half =
                fold(
                        new Event.Started(secondIncarnation(R2)),
                        new Event.VoteGranted(Term.of(2), L1),
                        new Event.RebuildStarted(FOUNDING),
                        appended("0/0", "1/1 1/2", 2));
        assertThat(half.standing()).isEqualTo(Replicas.asRecovering(R2));
        assertThat(half.recovery().started()).isTrue();
        assertThat(half.log()).isEqualTo(log("1/1 1/2"));
    }

    @Test
    void aRebuildStartsOnAnEmptyLogAndKeepsTheTermWithItsVoteSpent() {
        ReplicaState started =
                fold(
                        started(),
                        founded(),
                        new Event.VoteGranted(Term.of(3), L1),
                        appended("0/0", "1/1 3/2", 2),
                        new Event.Quarantined("damage"),
                        new Event.RebuildStarted(FOUNDING));
        assertThat(started.log()).isEqualTo(Log.EMPTY);
        assertThat(started.commitIndex()).isEqualTo(Index.ZERO);
        assertThat(started.term()).isEqualTo(Term.of(3));
        assertThat(started.vote()).contains(LeaderId.SPENT);
        assertThat(started.standing().isRecovering()).isTrue();
        assertThat(started.recovery().quarantine()).contains("damage");
    }

    @Test
    void aRebuiltReplicaIsAVoterAgain() {
        Entry readmission = readmission("2/2", R2, secondIncarnation(R2));
        ReplicaState rebuilt =
                fold(
                        new Event.Started(secondIncarnation(R2)),
                        new Event.VoteGranted(Term.of(2), L1),
                        new Event.RebuildStarted(FOUNDING),
                        new Event.EntriesAppended(
                                EntryId.ZERO,
                                List.of(Replicas.entry("1/1"), readmission),
                                Index.of(2)),
                        new Event.Rebuilt(id("2/2")));
        assertThat(rebuilt.standing()).isEqualTo(Replicas.asReadmitted(R2));
        assertThat(rebuilt.recovery()).isEqualTo(ReplicaState.Recovery.NONE);
        assertThat(rebuilt.founding()).contains(FOUNDING);
    }

    @Test
    void foldingDoesNotChangeTheOriginalState() {
        ReplicaState before = fold(started(), founded(), appended("0/0", "1/1", 0));
        ReplicaState copy = fold(started(), founded(), appended("0/0", "1/1", 0));
        ReplicaState after = before.apply(appended("1/1", "1/2 1/3", 2));
        assertThat(after.log()).isEqualTo(log("1/1 1/2 1/3"));
        assertThat(before).isEqualTo(copy);
    }

    @Test
    void aReplicaThatNeverStartedRespondsAsUnstarted() {
        assertThat(ReplicaState.blank(R2).standing().incarnation())
                .isEqualTo(Incarnation.first("unstarted"));
        assertThat(unfounded(R2).standing()).isEqualTo(Replicas.asUnfounded(R2));
    }

    @Test
    void onlyTermAndVoteEventsRecordATerm() {
        assertThat(Event.termOf(new Event.TermAdvanced(Term.of(3)))).contains(Term.of(3));
        assertThat(Event.termOf(new Event.VoteGranted(Term.of(4), L1))).contains(Term.of(4));
        assertThat(Event.termOf(founded())).isEmpty();
        assertThat(Event.termOf(appended("0/0", "1/1", 0))).isEmpty();
    }
}
