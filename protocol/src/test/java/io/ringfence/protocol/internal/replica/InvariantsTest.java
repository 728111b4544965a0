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
import static io.ringfence.protocol.Replicas.recovering;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static io.ringfence.protocol.Replicas.unfounded;
import static io.ringfence.protocol.Replicas.voter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Samples;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.leader.LeaderFixture;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.Invariants;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Each invariant check can fail, and then reports the invariant and the offending values. */
class InvariantsTest {
    private static final ReplicaState VOTED = voter(R2, 5, Optional.of(L1), "1/1 1/2 5/3", 2);

    private static void assertViolates(ReplicaState state, Event event, String sentence) {
        assertViolation(() -> state.apply(event), sentence);
    }

    private static AbstractThrowableAssert<?, ?> assertViolation(Runnable step, String sentence) {
        return assertThatThrownBy(step::run)
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageStartingWith("invariant violated: " + sentence);
    }

    private static Event appended(String previous, String entries, long commit) {
        return new Event.EntriesAppended(id(previous), entries(entries), Index.of(commit));
    }

    @Test
    void onlyAFailedCheckThrowsAndNamesItsValues() {
        assertThatCode(() -> Invariants.check(true, "all is well", 1)).doesNotThrowAnyException();
        assertViolation(
                        () -> Invariants.check(false, "all is well", Term.of(3), id("1/2")),
                        "all is well")
                .hasMessageEndingWith("all is well [3, 1/2]");
    }

    @Test
    void theTermNeverFalls() {
        ReplicaState free = voter(R2, 5, "1/1");
        assertViolates(free, new Event.TermAdvanced(Term.of(4)), "the term never falls [5, 4]");
        assertViolates(free, new Event.VoteGranted(Term.of(4), L1), "the term never falls");
    }

    @Test
    @DisplayName("V6 A falling term is detected although the log's last epoch would raise it again")
    void aFallingTermIsDetectedThoughTheLogWouldRaiseIt() {
        assertViolates(VOTED, new Event.TermAdvanced(Term.of(4)), "the term never falls [5, 4]");
        assertViolates(VOTED, new Event.VoteGranted(Term.of(4), L1), "the term never falls");
        ReplicaState free = voter(R2, 5, "1/1 1/2 5/3");
        assertViolates(free, new Event.TermAdvanced(Term.of(4)), "the term never falls [5, 4]");
    }

    @Test
    void aViolationLeavesTheStateUnchanged() {
        ReplicaState voted = voter(R2, 5, Optional.of(L1), "1/1", 1);
        assertViolates(voted, new Event.TermAdvanced(Term.of(4)), "the term never falls");
        assertThat(voted).isEqualTo(voter(R2, 5, Optional.of(L1), "1/1", 1));
        assertThat(voted.log()).isEqualTo(log("1/1"));
    }

    @Test
    @DisplayName("V2 A term's vote is never spent twice, nor taken back")
    void aVoteIsNeverSpentTwice() {
        String sentence = "a term's vote is never spent twice";
        assertViolates(VOTED, new Event.VoteGranted(Term.of(5), L2), sentence);
        assertViolates(VOTED, new Event.TermAdvanced(Term.of(5)), sentence);
        assertThat(VOTED.apply(new Event.VoteGranted(Term.of(5), L1))).isEqualTo(VOTED);
    }

    @Test
    @DisplayName("V6 No candidate gets the vote of a term that was learned from an entry")
    void aTermLearnedFromAnEntryHasNoVoteLeft() {
        ReplicaState floored = voter(R2, 2, "1/1 5/2");
        assertViolates(
                floored,
                new Event.VoteGranted(Term.of(5), L1),
                "a term's vote is never spent twice");
    }

    @Test
    @DisplayName("F13 An entry at or below the commit index is never truncated or changed")
    void committedEntriesAreNeverTruncated() {
        assertViolates(
                VOTED,
                appended("1/1", "5/2", 2),
                "an entry at or below the commit index is never cut [1/1, 2]");
        assertThat(VOTED.apply(appended("1/2", "5/3", 2)).commitIndex()).isEqualTo(Index.of(2));
    }

    @Test
    @DisplayName("F15 The commit index that is recorded never falls")
    void theCommitIndexNeverFalls() {
        assertViolates(VOTED, appended("5/3", "5/4", 1), "the commit index never falls [2, 1]");
    }

    @Test
    void aLogGrowsOnlyInABootstrappedGroup() {
        assertViolates(
                unfounded(R2),
                appended("0/0", "1/1", 0),
                "a log grows only in a group that was founded");
    }

    @Test
    void aGroupIsBootstrappedOnlyOnAnEmptyLog() {
        assertViolates(
                VOTED, new Event.GroupFounded(FOUNDING), "a group is founded on an empty log");
    }

    @Test
    void aReplicaStartsOnce() {
        assertViolates(VOTED, new Event.Started(secondIncarnation(R2)), "a replica starts once");
    }

    @Test
    void anAppendFollowsAnEntryInTheLog() {
        String sentence = "an append follows an entry";
        assertViolates(VOTED, appended("5/9", "5/10", 2), sentence);
        assertViolates(VOTED, appended("2/2", "5/3", 2), sentence);
    }

    @Test
    void anAppendThatIsWrittenHasEntries() {
        assertViolation(
                () -> new Event.EntriesAppended(id("1/1"), List.of(), Index.ZERO),
                "an append that is written has entries");
    }

    @Test
    void entriesOfAnAppendFollowOneAnother() {
        assertViolates(VOTED, appended("5/3", "5/5", 2), "entries follow one another by index");
        assertViolates(VOTED, appended("5/3", "5/4 4/5", 2), "epochs never fall along a log");
    }

    @Test
    @DisplayName("V15 A recovering replica is rebuilt by its newest readmission and no other")
    void aReplicaIsRebuiltByItsNewestReadmission() {
        String sentence = "a recovering replica is rebuilt by its newest readmission";
        assertViolates(recovering(R2, 5), new Event.Rebuilt(id("5/1")), sentence);
        ReplicaState twice =
                recovering(R2, 5)
                        .apply(
                                new Event.EntriesAppended(
                                        EntryId.ZERO,
                                        List.of(
                                                readmission("5/1", R2, incarnation(R2)),
                                                readmission("5/2", R2, secondIncarnation(R2))),
                                        Index.of(2)));
        assertViolates(twice, new Event.Rebuilt(id("5/1")), sentence);
        assertThat(twice.apply(new Event.Rebuilt(id("5/2"))).standing().isVoter()).isTrue();
    }

    private static Snapshot at(String log, long index) {
        return Replicas.snapshot(log(log).position(Index.of(index)));
    }

    @Test
    @DisplayName("N1 A snapshot is taken at an entry in the log, and records that entry's position")
    void aSnapshotMatchesItsLogPosition() {
        assertViolates(
                VOTED,
                new Event.SnapshotTaken(Replicas.snapshot("2/2"), id("1/1")),
                "a snapshot is taken at an entry held");
        LogPosition early = new LogPosition(id("1/2"), 0, 134, List.of());
        assertViolates(
                VOTED,
                new Event.SnapshotTaken(Replicas.snapshot(early), id("1/1")),
                "a snapshot is stamped");
        assertViolates(
                VOTED,
                new Event.SnapshotTaken(at("1/1 1/2", 2), id("5/3")),
                "a log is cut at or below its snapshot");
    }

    @Test
    void snapshotsNeverGoBack() {
        ReplicaState taken = VOTED.apply(new Event.SnapshotTaken(at("1/1 1/2", 2), id("1/1")));
        assertThat(taken.log().base()).isEqualTo(id("1/1"));
        assertViolates(
                taken,
                new Event.SnapshotTaken(at("1/1 1/2", 2), id("1/2")),
                "snapshots never go back");
    }

    @Test
    @DisplayName("§13.6 A snapshot at or below the commit index replaces nothing")
    void aSnapshotBelowTheCommitIndexReplacesNothing() {
        assertViolates(
                VOTED,
                new Event.SnapshotInstalled(at("1/1 1/2", 2)),
                "a snapshot at or below the commit index replaces nothing");
        LogPosition early = new LogPosition(id("5/3"), 0, 201, List.of());
        assertViolates(
                VOTED,
                new Event.SnapshotInstalled(Replicas.snapshot(early)),
                "a snapshot says what the log says");
    }

    @Test
    void aLogIsCompactedOnlyBehindACommittedSnapshot() {
        Log cut = log("1/1 1/2 5/3").compactUpTo(Index.of(1));
        assertViolation(() -> withLog(cut, 2, null), "a log is cut only behind a snapshot");
        assertViolation(
                () -> withLog(cut, 2, Replicas.snapshot("2/2")), "a log goes on from its snapshot");
        assertViolation(
                () -> withLog(cut, 1, at("1/1 1/2", 2)), "a snapshot is of what is committed");
    }

    private static ReplicaState withLog(Log log, long commit, Snapshot snapshot) {
        return new ReplicaState(
                R2,
                VOTED.incarnation(),
                VOTED.founding(),
                VOTED.admitted(),
                EntryId.ZERO,
                VOTED.recovery(),
                VOTED.term(),
                VOTED.vote(),
                log,
                Index.of(commit),
                snapshot == null ? KeptSnapshots.NONE : KeptSnapshots.only(snapshot));
    }

    @Test
    void aStepIsCheckedForAnyEvent() {
        ReplicaState lower = voter(R2, 4, "1/1");
        Event event = new Event.Quarantined("damage");
        assertViolation(
                () -> ReplicaInvariants.checkStep(VOTED, event, lower), "the term never falls");
        ReplicaState other = voter(R2, 5, Optional.of(L2), "1/1 1/2 5/3", 2);
        assertViolation(
                () -> ReplicaInvariants.checkStep(VOTED, event, other),
                "a term's vote is never spent twice");
        assertThatCode(() -> ReplicaInvariants.checkStep(VOTED, event, VOTED))
                .doesNotThrowAnyException();
    }

    @Test
    void aMessageWithoutARuleIsAnError() {
        Message answer = Samples.answers(Term.of(5), L1).get(0);
        assertThatThrownBy(() -> ReplicaScene.of(VOTED).on(answer))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no rule of a replica");
        assertThatThrownBy(() -> LeaderFixture.blank().on(ReplicaScene.requestVote(5, L1)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no rule of a leader");
    }

    @Test
    @DisplayName("V8 V6 No state is ever made whose commit index or term contradicts its log")
    void aStateThatContradictsItsLogCannotBeMade() {
        ReplicaState torn = voter(R2, 2, Optional.empty(), "1/1 5/2", 9);
        assertThat(torn.commitIndex()).isEqualTo(torn.log().lastId().index());
        assertThat(torn.term()).isEqualTo(torn.log().lastId().epoch());
        assertThatCode(() -> ReplicaInvariants.checkState(torn)).doesNotThrowAnyException();
    }
}
