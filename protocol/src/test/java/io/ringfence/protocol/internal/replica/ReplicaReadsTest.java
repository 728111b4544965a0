package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.recovering;
import static io.ringfence.protocol.Replicas.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Gap;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.ReplicaReads.Verdict;
import io.ringfence.protocol.internal.replica.ReplicaReads.Wanted;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Reads that a replica serves from its own state. */
class ReplicaReadsTest {
    private static final ReplicaState STATE = voter(R2, 5, "1/1 1/2 5/3 5/4");

    private static Verdict judge(String applied, long epoch, long index, long... committed) {
        Optional<Index> told =
                committed.length == 0 ? Optional.empty() : Optional.of(Index.of(committed[0]));
        return ReplicaReads.judge(
                STATE, id(applied), new Wanted(Term.of(epoch), Index.of(index), told));
    }

    private static Rejection refusal(Verdict verdict) {
        assertThat(verdict).isInstanceOf(Verdict.Refuse.class);
        return ((Verdict.Refuse) verdict).rejection();
    }

    private static void assertOfAnotherHistory(Verdict verdict, String why) {
        assertThat(refusal(verdict)).isInstanceOf(Rejection.BadRequest.class);
        assertThat(Describe.rejection(refusal(verdict))).contains("another history").contains(why);
    }

    private static Verdict runAt(long index) {
        return new Verdict.Run(Index.of(index));
    }

    @Test
    void anAppliedEntryIsReadAtOnce() {
        assertThat(judge("5/3", 0, 0)).isEqualTo(runAt(3));
        assertThat(judge("5/3", 0, 2)).isEqualTo(runAt(3));
        assertThat(judge("5/3", 5, 3)).isEqualTo(runAt(3));
    }

    @Test
    @DisplayName("C6 A read waits for its entry, once that is known to be committed")
    void aReadWaitsForItsEntry() {
        assertThat(judge("5/3", 0, 4)).isEqualTo(new Verdict.Wait());
        assertThat(judge("5/3", 0, 4, 4)).isEqualTo(runAt(4));
        assertThat(judge("5/3", 0, 9, 20)).isEqualTo(runAt(9));
    }

    @Test
    @DisplayName("C6 An index beyond the commit index is from another history")
    void anIndexBeyondTheCommitIndexIsFromAnotherHistory() {
        assertOfAnotherHistory(judge("5/3", 0, 5, 4), "only 4 are committed");
    }

    @Test
    @DisplayName("C6 An entry that conflicts with the log is from another history")
    void aConflictingEntryIsFromAnotherHistory() {
        assertOfAnotherHistory(judge("5/4", 4, 3), "the one here is 5/3");
    }

    @Test
    void aCompactedEntryIsRejectedOnlyIfItsEpochIsTooNew() {
        ReplicaState cut =
                new ReplicaState(
                        R2,
                        STATE.incarnation(),
                        STATE.founding(),
                        STATE.admitted(),
                        EntryId.ZERO,
                        STATE.recovery(),
                        STATE.term(),
                        STATE.vote(),
                        STATE.log().compactUpTo(Index.of(2)),
                        Index.of(3),
                        KeptSnapshots.only(Replicas.snapshot("1/2")));
        Wanted older = new Wanted(Term.of(1), Index.of(1), Optional.empty());
        assertThat(ReplicaReads.judge(cut, id("5/3"), older)).isEqualTo(runAt(3));
        Wanted newer = new Wanted(Term.of(3), Index.of(1), Optional.empty());
        assertOfAnotherHistory(ReplicaReads.judge(cut, id("5/3"), newer), "1/2");
    }

    @Test
    @DisplayName("C6 An index that was lost when the group was recovered is from another history")
    void aLostIndexIsFromAnotherHistory() {
        Snapshot saved = Replicas.snapshot("5/24");
        LogPosition position = saved.position().movedTo(id("9/1000"));
        Snapshot begun =
                new Snapshot(
                        position, saved.chain(), saved.state(), saved.content(), 1, saved.bytes());
        ReplicaState anew = STATE.apply(new Event.SnapshotInstalled(begun));
        Wanted lost = new Wanted(Term.ZERO, Index.of(64), Optional.empty());
        assertOfAnotherHistory(
                ReplicaReads.judge(anew, id("9/1000"), lost), "recovered from entry 24");
        Log cut = anew.log().append(entries("9/1001 9/1002")).compactUpTo(Index.of(1001));
        assertThat(cut.origin().gaps()).containsExactly(new Gap(Index.of(24), Index.of(1000)));
        Wanted saw = new Wanted(Term.ZERO, Index.of(24), Optional.empty());
        assertThat(ReplicaReads.judge(anew, id("9/1000"), saw)).isEqualTo(runAt(1000));
    }

    @Test
    void aLostIndexIsRejectedWhileTheRestoredStateIsStillLoading() {
        Snapshot begun = GroupRecovery.asFirstEntry(Replicas.snapshot("5/24"), 60_000);
        ReplicaState restored = STATE.apply(new Event.SnapshotInstalled(begun));
        Wanted lost = new Wanted(Term.ZERO, Index.of(64), Optional.of(begun.index().next()));
        assertOfAnotherHistory(
                ReplicaReads.judge(restored, EntryId.ZERO, lost), "recovered from entry 24");
    }

    @Test
    void aReplicaThatLacksTheRestoredStateCannotJudgeAnIndexYet() {
        Founding first = STATE.founding().orElseThrow();
        Founding anew = new Founding(first.group(), Term.of(10), first.voters(), id("9/1000"));
        ReplicaState empty =
                new ReplicaState(
                        R2,
                        STATE.incarnation(),
                        Optional.of(anew),
                        STATE.admitted(),
                        EntryId.ZERO,
                        STATE.recovery(),
                        Term.of(10),
                        Optional.empty(),
                        ReplicaState.blank(R2).log(),
                        Index.ZERO,
                        KeptSnapshots.NONE);
        Wanted lost = new Wanted(Term.ZERO, Index.of(64), Optional.of(Index.of(1001)));
        assertThat(ReplicaReads.judge(empty, EntryId.ZERO, lost)).isEqualTo(new Verdict.Wait());
    }

    @Test
    void anEntryOfAnotherEpochIsJudgedOnceItsIndexIsApplied() {
        assertThat(judge("1/2", 4, 3, 4)).isEqualTo(new Verdict.Wait());
        assertOfAnotherHistory(judge("5/3", 4, 3, 4), "the one here is 5/3");
        assertThat(judge("1/2", 5, 3, 4)).isEqualTo(runAt(3));
    }

    @Test
    void aStateThatIsDamagedOrEmptyIsNotRead() {
        Wanted any = new Wanted(Term.ZERO, Index.ZERO, Optional.empty());
        assertThat(refusal(ReplicaReads.judge(recovering(R2, 5), id("1/1"), any)))
                .isInstanceOf(Rejection.NotServing.class);
        ReplicaState damaged = STATE.apply(new Event.Quarantined("it differs"));
        assertThat(refusal(ReplicaReads.judge(damaged, id("5/3"), any)))
                .isInstanceOf(Rejection.NotServing.class);
        assertThat(refusal(judge("0/0", 0, 0))).isInstanceOf(Rejection.NotServing.class);
    }
}
