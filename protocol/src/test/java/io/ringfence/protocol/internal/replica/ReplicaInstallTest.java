package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.ids;
import static io.ringfence.protocol.Replicas.log;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static io.ringfence.protocol.Replicas.snapshot;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static io.ringfence.protocol.internal.replica.ReplicaScene.takingAndFollowing;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.Readmission;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** r2 follows L1 in term 5, and is offered a snapshot of three chunks; two may be in flight. */
class ReplicaInstallTest {
    private static final Snapshot AT_9 = snapshot("5/9");

    /** Its head has three chunks. */
    private static final Snapshot LARGE = AT_9.withSegments(399_997, 1L << 36);

    private final ReplicaScene r2 = takingAndFollowing(5, "1/1 1/2 1/3", 2);

    private static Message.InstallSnapshot offer(Snapshot snapshot, ReplicaId source) {
        return new Message.InstallSnapshot(Term.of(5), L1, new StreamId(1), snapshot, source, true);
    }

    private static SnapshotChunkMessage.ChunkFetched piece(long term, SnapshotId id, int chunk) {
        return new SnapshotChunkMessage.ChunkFetched(
                R3, Term.of(term), L1, id, chunk, Payload.utf8("x"));
    }

    /** The first two chunks were requested. */
    private ReplicaScene fetching() {
        return r2.on(offer(AT_9, R3)).on(new Local.ChunksFound(AT_9.id(), 0));
    }

    private ReplicaScene checking() {
        fetching();
        for (int chunk = 0; chunk < 3; chunk++) {
            r2.on(piece(5, AT_9.id(), chunk)).on(new Local.ChunkStored(AT_9.id(), chunk));
        }
        assertThat(r2.actions(Action.CheckSnapshot.class))
                .containsExactly(new Action.CheckSnapshot(AT_9));
        return r2;
    }

    private List<Integer> asked() {
        return r2.actions(Action.SendChunkMessage.class).stream()
                .map(send -> ((SnapshotChunkMessage.FetchChunk) send.message()).chunk())
                .toList();
    }

    @Test
    void anOfferedSnapshotIsLookedUpInTheStoreFirst() {
        r2.on(offer(AT_9, R3));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions(Action.FindChunks.class))
                .containsExactly(new Action.FindChunks(AT_9));
        Response.SnapshotProgress said = r2.response(Response.SnapshotProgress.class);
        assertThat(said.snapshot()).isEqualTo(AT_9.id());
        assertThat(said.stored()).isZero();
        assertThat(said.trouble()).isEmpty();
    }

    private void store(int... chunks) {
        for (int chunk : chunks) {
            r2.on(piece(5, LARGE.id(), chunk)).on(new Local.ChunkStored(LARGE.id(), chunk));
        }
    }

    private void fetchHead() {
        r2.on(offer(LARGE, R3)).on(new Local.ChunksFound(LARGE.id(), ChunkRanges.first(1), 3));
        store(1);
        assertThat(asked()).isEmpty();
        store(2);
        assertThat(r2.actions(Action.FindChunks.class))
                .containsExactly(new Action.FindChunks(LARGE));
    }

    private void assertReported(int stored, int found) {
        Response.SnapshotProgress said = r2.response(Response.SnapshotProgress.class);
        assertThat(List.of(said.stored(), said.found())).containsExactly(stored, found);
    }

    @Test
    void afterTheHeadOnlyMissingSegmentsAreFetchedAndEachChunkIsReported() {
        fetchHead();
        assertReported(3, 1);
        ChunkRanges has = ChunkRanges.first(7).plus(9, 399_990);
        r2.on(new Local.ChunksFound(LARGE.id(), has, Integer.MAX_VALUE));
        assertThat(asked()).containsExactly(7, 8);
        assertReported(399_997, 399_995);
        store(8);
        assertThat(asked()).containsExactly(399_999);
        assertReported(399_998, 399_995);
        store(399_999, 7);
        assertThat(r2.actions(Action.CheckSnapshot.class)).hasSize(1);
    }

    @Test
    void aRescanKeepsTheProgressUntilTheStoreHasAnswered() {
        fetchHead();
        r2.on(new Local.ChunksFound(LARGE.id(), ChunkRanges.first(7), Integer.MAX_VALUE));
        store(7);
        r2.on(piece(5, LARGE.id(), 8));
        Optional<Resync> before = r2.volatileState().resync();
        assertThat(r2.at(3_000).actions(Action.FindChunks.class)).hasSize(1);
        assertThat(r2.volatileState().resync()).isEqualTo(before);
        r2.on(offer(LARGE, R3));
        assertReported(8, 5);
        r2.on(new Local.ChunksFound(LARGE.id(), ChunkRanges.first(7), Integer.MAX_VALUE));
        assertThat(asked()).containsExactly(7, 8);
    }

    @ParameterizedTest
    @CsvSource({"0", "3"})
    void aHeadThatListsNoSegmentsIsCheckedAndNotFetchedInALoop(int chunksLeft) {
        fetchHead();
        r2.on(new Local.ChunksFound(LARGE.id(), ChunkRanges.first(chunksLeft), 3));
        assertThat(asked()).isEmpty();
        assertThat(r2.actions(Action.CheckSnapshot.class)).hasSize(1);
    }

    @Test
    void progressIsReportedInBytes() {
        assertThat(r2.volatileState().resync()).isEmpty();
        fetching();
        assertThat(r2.volatileState().resync())
                .contains(new Resync(AT_9.at(), R3, 0, AT_9.bytes()));
        r2.on(piece(5, AT_9.id(), 1)).on(new Local.ChunkStored(AT_9.id(), 1));
        assertThat(r2.volatileState().resync())
                .contains(new Resync(AT_9.at(), R3, AT_9.bytes() / 3, AT_9.bytes()));
    }

    @Test
    void anOfferOnAnUnknownStreamIsRejected() {
        r2.on(new Message.InstallSnapshot(Term.of(5), L1, new StreamId(2), AT_9, R3, false));
        assertThat(r2.response()).isInstanceOf(Response.StreamUnknown.class);
        assertThat(r2.volatileState().transfer()).isEmpty();
    }

    @Test
    void aSnapshotNewerThanItsTermIsRejected() {
        r2.on(offer(snapshot("6/9"), R3));
        assertThat(r2.response(Response.Refused.class).boundary()).isEqualTo(Boundary.SNAPSHOT);
    }

    @Test
    @DisplayName("F13 A snapshot that contradicts a committed entry does not replace it")
    void aSnapshotThatContradictsACommittedEntryReplacesNothing() {
        r2.on(offer(snapshot("5/1"), R3));
        assertThat(r2.actions(Action.ReportCritical.class).get(0).sentence())
                .contains("the group lost the entries from 1/1 to 1/2, and r2 still has them");
        assertThat(r2.state().recovery().keeps()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1/1", "1/2"})
    @DisplayName("§13.6 A snapshot at or below the commit index is ignored and acknowledged")
    void aSnapshotBelowTheCommitIndexIsAcknowledged(String at) {
        r2.on(offer(snapshot(at), R3));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response(Response.Appended.class).match()).isEqualTo(id(at).index());
        assertThat(r2.volatileState().transfer()).isEmpty();
        assertThat(r2.actions(Action.Apply.class)).isEmpty();
    }

    @Test
    @DisplayName(
            "§13.6 A snapshot of an entry in the log is not fetched, but advances the commit index")
    void aSnapshotOfAnEntryInTheLogIsNotFetched() {
        r2.on(offer(snapshot("1/3"), R3));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response(Response.Appended.class).match()).isEqualTo(Index.of(3));
        assertThat(r2.actions(Action.Apply.class)).containsExactly(new Action.Apply(Index.of(3)));
        assertThat(r2.volatileState().commitIndex()).isEqualTo(Index.of(3));
    }

    @Test
    void aFewChunksAreRequestedAtATime() {
        fetching();
        assertThat(asked()).containsExactly(0, 1);
        assertThat(r2.actions(Action.SendChunkMessage.class))
                .allMatch(send -> send.to().equals(R3));
        r2.on(piece(5, AT_9.id(), 1));
        assertThat(asked()).isEmpty();
        assertThat(r2.actions(Action.StoreChunk.class)).hasSize(1);
        assertThat(asked()).isEmpty();
        r2.on(new Local.ChunkStored(AT_9.id(), 1));
        assertThat(asked()).containsExactly(2);
    }

    @Test
    @DisplayName("N6 Stored chunks are not requested again")
    void storedChunksAreNotRequestedAgain() {
        r2.on(offer(AT_9, R3)).on(new Local.ChunksFound(AT_9.id(), 2));
        assertThat(asked()).containsExactly(2);
        ReplicaScene whole = takingAndFollowing(5, "1/1", 1).on(offer(AT_9, R3));
        whole.on(new Local.ChunksFound(AT_9.id(), 3));
        assertThat(whole.actions(Action.CheckSnapshot.class)).hasSize(1);
    }

    @Test
    void aDuplicateChunkIsStoredOnce() {
        fetching().on(piece(5, AT_9.id(), 0));
        r2.on(piece(5, AT_9.id(), 0));
        assertThat(r2.actions()).isEmpty();
        r2.on(new Local.ChunkStored(AT_9.id(), 0));
        assertThat(r2.on(new Local.ChunkStored(AT_9.id(), 0)).actions()).isEmpty();
        assertThat(r2.on(piece(5, AT_9.id(), 0)).actions()).isEmpty();
    }

    @Test
    @DisplayName("F3 A chunk of an older term's offer changes nothing")
    void aChunkOfAnOlderTermIsFenced() {
        fetching();
        VolatileState before = r2.volatileState();
        r2.on(piece(4, AT_9.id(), 0));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions()).isEmpty();
        r2.on(ReplicaScene.requestVote(6, L2));
        r2.on(piece(5, AT_9.id(), 0));
        assertThat(r2.actions()).isEmpty();
        assertThat(r2.volatileState()).isEqualTo(before);
    }

    @Test
    @DisplayName("F3 N7 An offer of an older term is fenced, and the transfer continues")
    void anOfferOfAnOlderTermIsFenced() {
        fetching();
        VolatileState before = r2.volatileState();
        r2.on(
                new Message.InstallSnapshot(
                        Term.of(4), L2, new StreamId(1), snapshot("4/20"), R1, false));
        assertThat(r2.response(Response.Fenced.class).boundary()).isEqualTo(Boundary.SNAPSHOT);
        assertThat(r2.volatileState()).isEqualTo(before);
        assertThat(r2.on(piece(5, AT_9.id(), 0)).actions(Action.StoreChunk.class)).hasSize(1);
    }

    @Test
    @DisplayName("§13.7 A chunk of another snapshot at the same entry changes nothing")
    void aChunkOfAnotherSnapshotIsIgnored() {
        fetching();
        SnapshotId other = new SnapshotId(id("5/9"), new Digest("dd"));
        assertThat(r2.on(piece(5, other, 0)).actions()).isEmpty();
    }

    @Test
    void anUnrequestedChunkIsIgnored() {
        assertThat(r2.on(piece(5, AT_9.id(), 0)).actions()).isEmpty();
        assertThat(fetching().on(piece(5, AT_9.id(), 2)).actions()).isEmpty();
    }

    @Test
    void theSameOfferWithAnotherSourceResumesThere() {
        fetching().on(piece(5, AT_9.id(), 0));
        r2.on(offer(AT_9, R1));
        assertThat(asked()).containsExactly(1);
        assertThat(r2.actions(Action.SendChunkMessage.class).get(0).to()).isEqualTo(R1);
        assertThat(r2.actions(Action.FindChunks.class)).isEmpty();
        assertThat(r2.response()).isInstanceOf(Response.SnapshotProgress.class);
    }

    @Test
    @DisplayName("N8 A newer offer starts over")
    void aNewerOfferStartsOver() {
        fetching();
        Snapshot newer = snapshot("5/13");
        r2.on(offer(newer, R3));
        assertThat(r2.actions(Action.FindChunks.class))
                .containsExactly(new Action.FindChunks(newer));
        // Nothing else is dropped: the replica may be writing a snapshot not yet recorded.
        assertThat(r2.actions(Action.DropChunks.class)).isEmpty();
        assertThat(r2.actions(Action.DropSnapshot.class))
                .containsExactly(new Action.DropSnapshot(AT_9.id()));
    }

    @Test
    void theLatestOfferWinsEvenIfItsSnapshotIsOlder() {
        fetching().on(offer(snapshot("5/13"), R3)).on(offer(AT_9, R1));
        assertThat(r2.response(Response.SnapshotProgress.class).snapshot()).isEqualTo(AT_9.id());
        assertThat(r2.volatileState().transfer().orElseThrow().snapshot()).isEqualTo(AT_9);
    }

    @Test
    void aRejectedChunkRequestIsReportedToTheLeader() {
        fetching();
        r2.on(
                new SnapshotChunkMessage.ChunkRefused(
                        R3, Term.of(5), L1, AT_9.id(), 0, "it is gone"));
        assertThat(r2.response(Response.SnapshotProgress.class).trouble()).contains("it is gone");
        // The report may be lost, so it is repeated until another source is named.
        r2.on(offer(AT_9, R3));
        assertThat(r2.response(Response.SnapshotProgress.class).trouble()).contains("it is gone");
        r2.on(offer(AT_9, R1));
        assertThat(r2.response(Response.SnapshotProgress.class).trouble()).isEmpty();
        assertThat(r2.response(Response.SnapshotProgress.class).source()).isEqualTo(R1);
        r2.on(offer(AT_9, R3));
        r2.on(new SnapshotChunkMessage.ChunkRefused(R1, Term.of(5), L1, AT_9.id(), 0, "who asked"));
        assertThat(r2.actions()).isEmpty();
    }

    @Test
    void anOverdueChunkIsRequestedAgain() {
        fetching();
        assertThat(r2.at(299).actions(Action.SendChunkMessage.class)).isEmpty();
        r2.at(300);
        assertThat(asked()).containsExactly(0, 1);
        r2.at(400);
        assertThat(asked()).isEmpty();
    }

    @Test
    @DisplayName("N9 A corrupt snapshot is rejected with the reason, dropped, and fetched again")
    void aCorruptSnapshotIsFetchedAgain() {
        checking().on(new Local.SnapshotChecked(AT_9.id(), Optional.of("chunk 1 is torn")));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response(Response.SnapshotProgress.class).trouble())
                .contains("chunk 1 is torn");
        assertThat(r2.actions(Action.Report.class)).hasSize(1);
        assertThat(r2.actions(Action.DropSnapshot.class))
                .containsExactly(new Action.DropSnapshot(AT_9.id()));
        assertThat(r2.actions(Action.FindChunks.class)).hasSize(1);
        r2.on(new Local.ChunksFound(AT_9.id(), 0));
        assertThat(asked()).containsExactly(0, 1);
    }

    @Test
    @DisplayName(
            "§13.6 A log without the snapshot's entry is discarded entirely, and that is reported")
    void aLogWithoutTheSnapshotsEntryIsDiscarded() {
        checking().on(new Local.SnapshotChecked(AT_9.id(), Optional.empty()));
        assertThat(r2.events()).isEqualTo(List.of(new Event.SnapshotInstalled(AT_9)));
        assertThat(r2.state().log()).isEqualTo(Log.after(AT_9.position()));
        assertThat(r2.state().commitIndex()).isEqualTo(Index.of(9));
        assertThat(r2.actions(Action.Restore.class)).containsExactly(new Action.Restore(AT_9));
        assertThat(r2.actions(Action.DropChunks.class))
                .containsExactly(new Action.DropChunks(Index.of(9), List.of(AT_9.id())));
        assertThat(r2.response(Response.Appended.class).match()).isEqualTo(Index.of(9));
        assertThat(r2.volatileState().transfer()).isEmpty();
        r2.on(append(5, L1, "5/9", "5/10", 10));
        assertThat(r2.response(Response.Appended.class).match()).isEqualTo(Index.of(10));
        assertThat(r2.actions(Action.Apply.class)).contains(new Action.Apply(Index.of(10)));
    }

    @Test
    @DisplayName(
            "F11 Entries that conflict with the snapshot were never committed, and are reported")
    void conflictingEntriesAreReported() {
        ReplicaScene longer = takingAndFollowing(5, "1/1 1/2 1/3 1/4 1/5", 2);
        Snapshot at4 = snapshot("5/4");
        longer.on(offer(at4, R3)).on(new Local.ChunksFound(at4.id(), 3));
        longer.on(new Local.SnapshotChecked(at4.id(), Optional.empty()));
        assertThat(longer.actions(Action.ReportDiscarded.class))
                .containsExactly(
                        new Action.ReportDiscarded(new Discarded(ids("1/4 1/5"), ids("1/3"))));
        assertThat(longer.state().log().lastId()).isEqualTo(id("5/4"));
    }

    @Test
    @DisplayName("§13.6 A log that caught up during the transfer is not replaced")
    void entriesThatArrivedDuringTheTransferStay() {
        checking();
        r2.on(append(5, L1, "1/3", "5/4 5/5 5/6 5/7 5/8 5/9 5/10", 3));
        r2.on(new Local.SnapshotChecked(AT_9.id(), Optional.empty()));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.state().log().lastId()).isEqualTo(id("5/10"));
        assertThat(r2.actions(Action.Restore.class)).isEmpty();
        assertThat(r2.response(Response.Appended.class).match()).isEqualTo(Index.of(9));
        assertThat(r2.volatileState().commitIndex()).isEqualTo(Index.of(9));
    }

    @Test
    @DisplayName("N9 A corrupt snapshot is not dropped once its entry has arrived in the log")
    void aSnapshotThatMayBeTheReplicasOwnIsNotDropped() {
        checking();
        r2.on(append(5, L1, "1/3", "5/4 5/5 5/6 5/7 5/8 5/9 5/10", 10));
        r2.on(new Local.SnapshotChecked(AT_9.id(), Optional.of("chunk 1 is torn")));
        assertThat(r2.actions(Action.DropSnapshot.class)).isEmpty();
        assertThat(r2.volatileState().transfer()).isEmpty();
    }

    @Test
    void noChunkIsWrittenOnceTheLogHasTheEntry() {
        fetching().on(append(5, L1, "1/3", "5/4 5/5 5/6 5/7 5/8 5/9 5/10", 10));
        r2.on(piece(5, AT_9.id(), 0));
        assertThat(r2.actions(Action.StoreChunk.class)).isEmpty();
        assertThat(r2.volatileState().transfer()).isEmpty();
    }

    @Test
    @DisplayName("N6 A chunk whose write never completes is looked up, and requested again")
    void aStuckChunkWriteTriggersARescan() {
        fetching().on(piece(5, AT_9.id(), 0));
        r2.on(piece(5, AT_9.id(), 1)).on(new Local.ChunkStored(AT_9.id(), 1));
        assertThat(r2.at(2_999).actions(Action.FindChunks.class)).isEmpty();
        assertThat(r2.at(3_000).actions(Action.FindChunks.class)).hasSize(1);
        assertThat(r2.on(new Local.ChunkStored(AT_9.id(), 0)).actions()).isEmpty();
        r2.on(new Local.ChunksFound(AT_9.id(), 0));
        assertThat(asked()).containsExactly(0, 1);
    }

    @Test
    @DisplayName("F11 Discarded entries below the snapshot are reported as possibly committed")
    void possiblyCommittedEntriesAreReportedAsSuch() {
        checking().on(new Local.SnapshotChecked(AT_9.id(), Optional.empty()));
        assertThat(r2.actions(Action.ReportDiscarded.class))
                .containsExactly(new Action.ReportDiscarded(new Discarded(List.of(), ids("1/3"))));
        ReplicaScene same = takingAndFollowing(5, "1/1 5/2 5/3", 1);
        same.on(offer(AT_9, R3)).on(new Local.ChunksFound(AT_9.id(), 3));
        same.on(new Local.SnapshotChecked(AT_9.id(), Optional.empty()));
        assertThat(same.events()).hasSize(1);
        assertThat(same.actions(Action.ReportDiscarded.class)).isEmpty();
    }

    @Test
    void theFoldKeepsASuffixThatFollowsTheSnapshot() {
        ReplicaState state = Replicas.voter(R2, 5, Optional.of(L1), "1/1 1/2 1/3 1/4", 1);
        Snapshot at3 = snapshot(state.log().position(Index.of(3)));
        ReplicaState after = state.apply(new Event.SnapshotInstalled(at3));
        assertThat(after.log()).isEqualTo(log("1/1 1/2 1/3 1/4").compactUpTo(Index.of(3)));
        assertThat(after.log().lastId()).isEqualTo(id("1/4"));
    }

    @Test
    void aNewStreamCancelsTheTransferAndIgnoresItsLateMessages() {
        fetching().on(piece(5, AT_9.id(), 0));
        r2.on(ReplicaScene.open(5, L1, 2));
        assertThat(r2.volatileState().transfer()).isEmpty();
        assertThat(r2.on(new Local.ChunkStored(AT_9.id(), 0)).actions()).isEmpty();
        assertThat(r2.on(new Local.ChunksFound(AT_9.id(), 1)).actions()).isEmpty();
        assertThat(r2.on(piece(5, AT_9.id(), 1)).actions()).isEmpty();
        Local.SnapshotChecked late = new Local.SnapshotChecked(AT_9.id(), Optional.empty());
        assertThat(r2.on(late).events()).isEmpty();
    }

    @Test
    @DisplayName("V13 A recovering replica whose readmission is in the snapshot is rebuilt with it")
    void aSnapshotWithTheReadmissionEndsTheRebuild() {
        ReplicaScene recovering = ReplicaScene.taking(Replicas.recovering(R2, 5));
        recovering.on(ReplicaScene.open(5, L1, 1));
        Readmission own = new Readmission(R2, secondIncarnation(R2), id("5/8"));
        Snapshot with = snapshot(new LogPosition(id("5/9"), 9, 900, List.of(own)));
        recovering.on(offer(with, R3)).on(new Local.ChunksFound(with.id(), 3));
        recovering.on(new Local.SnapshotChecked(with.id(), Optional.empty()));
        assertThat(recovering.events())
                .isEqualTo(
                        List.of(new Event.SnapshotInstalled(with), new Event.Rebuilt(id("5/8"))));
        assertThat(recovering.response().from().isVoter()).isTrue();
    }

    @Test
    @DisplayName("V13 A snapshot with another incarnation's readmission completes no rebuild")
    void anotherIncarnationsReadmissionEndsNoRebuild() {
        ReplicaScene recovering = ReplicaScene.taking(Replicas.recovering(R2, 5));
        recovering.on(ReplicaScene.open(5, L1, 1));
        Readmission older = new Readmission(R2, Replicas.incarnation(R2), id("5/8"));
        Snapshot with = snapshot(new LogPosition(id("5/9"), 9, 900, List.of(older)));
        recovering.on(offer(with, R3)).on(new Local.ChunksFound(with.id(), 3));
        recovering.on(new Local.SnapshotChecked(with.id(), Optional.empty()));
        assertThat(recovering.events()).isEqualTo(List.of(new Event.SnapshotInstalled(with)));
        assertThat(recovering.response().from().isRecovering()).isTrue();
    }
}
