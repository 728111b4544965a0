package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.ENTRY_BYTES;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader keeps its own log and the replicas' within the limits that they report. */
class LeaderLogLimitTest {
    private static final long LIMIT = 32 * 1_024;
    private static final int LARGE = 960;
    private static final int SMALL = 10;
    private static final int CHUNK_BYTES = 16 * 1_024;
    private static final SnapshotSettings SETTINGS =
            new SnapshotSettings(1_000, 4_096, 0, 0, 0, 1_000_000, 2, 300);

    private LeaderFixture leader = serving(SETTINGS);

    /** What each replica that responds reports. */
    private final Map<ReplicaId, Report> reports = new TreeMap<>();

    private long requests;

    /** The snapshots have segments if this is positive. */
    private int segmentChunks;

    private static LeaderFixture serving(SnapshotSettings settings) {
        return LeaderFixture.serving("1/1", settings, List.of(R1, R2));
    }

    private Log log() {
        return leader.replication().log();
    }

    private void limit(ReplicaId replica, long bytes, boolean failing) {
        report(replica, Optional.empty(), new LogRoom(0, new LogLimit(bytes, failing)));
    }

    private void report(ReplicaId replica, Optional<Snapshot> snapshot, LogRoom room) {
        if (!leader.progress(replica).open()) leader.opened(asVoter(replica), "1/1");
        reports.put(replica, new Report(List.of(), snapshot, false, Optional.empty(), false, room));
        respond();
    }

    /** Each replica acknowledges what it was sent. */
    private void respond() {
        reports.forEach(
                (replica, report) ->
                        leader.reported(
                                replica, leader.progress(replica).next().value() - 1, report));
    }

    private Optional<Rejection> write(int bytes) {
        List<LeaderAction.Reject> rejected =
                leader.propose(++requests, bytes).actions(LeaderAction.Reject.class);
        respond();
        return rejected.stream().findFirst().map(LeaderAction.Reject::rejection);
    }

    private Rejection fill(int bytes) {
        for (int i = 0; i < 200; i++) {
            Optional<Rejection> rejection = write(bytes);
            if (rejection.isPresent()) return rejection.get();
        }
        throw new AssertionError("nothing is rejected at " + log().sizeBytes() + " bytes");
    }

    private void writeLarge(int count) {
        for (int i = 0; i < count; i++) assertThat(write(LARGE)).isEmpty();
    }

    /** Both r1 and r2 take a snapshot at the end of the log, and compact theirs. */
    private Snapshot takeSnapshot() {
        Snapshot taken = snapshot(log().position(log().lastId().index()));
        if (segmentChunks > 0) {
            taken = taken.withSegments(segmentChunks, (long) segmentChunks * CHUNK_BYTES);
        }
        LogRoom room = new LogRoom(taken.position().totalBytes(), new LogLimit(LIMIT, false));
        report(R1, Optional.of(taken), room);
        report(R2, Optional.of(taken), room);
        return taken;
    }

    @Test
    void aFullLogRejectsCommandsUntilASnapshotCompactsIt() {
        limit(R1, LIMIT, false);
        limit(R2, LIMIT, false);
        Rejection rejection = fill(LARGE);
        assertThat(rejection.full()).isFalse();
        assertThat(rejection.reason()).contains("r1", "32 KiB", "waits for a snapshot");
        assertThat(log().sizeBytes()).isBetween(LIMIT * 15 / 16, LIMIT);
        takeSnapshot();
        assertThat(write(LARGE)).isEmpty();
    }

    @Test
    void aReplicaWithAFullLogIsSentOldEntriesUpToTheConversion() {
        leader =
                LeaderFixture.campaigning()
                        .adopting(Replicas.entriesIn(4, "1/1 1/2 1/3 1/4 1/5 1/6 1/7 1/8"));
        leader.opened(asVoter(R2), "1/1");

        report(R2, Optional.empty(), new LogRoom(0, new LogLimit(100, false)));
        respond();
        respond();

        assertThat(leader.progress(R2).match().value()).isGreaterThanOrEqualTo(9);
    }

    @Test
    void theLeadersSnapshotAndTheQuickerFollowersSetThePace() {
        save(R1, LIMIT / 4);
        save(R2, LIMIT / 2);
        save(R3, LIMIT);
        assertThat(fill(LARGE).reason()).contains("writes are slowed");
        assertThat(log().sizeBytes()).isBetween(LIMIT * 7 / 16, LIMIT / 2);
        assertThat(write(SMALL)).isEmpty();

        save(R2, 0);
        assertThat(fill(LARGE).reason()).contains("writes are slowed", "r1");
        assertThat(log().sizeBytes()).isBetween(LIMIT * 11 / 16, LIMIT * 3 / 4);
        assertThat(leader.progress(R3).match()).isEqualTo(log().lastId().index());
    }

    private void save(ReplicaId replica, long bytes) {
        report(replica, Optional.empty(), new LogRoom(0, new LogLimit(LIMIT, false, bytes)));
    }

    @Test
    void aSlowSnapshotDelaysOnlyTheRepetitionOfAMarkerAndNotForEver() {
        MarkerSchedule first = MarkerSchedule.startingAt(0);
        MarkerSchedule again = first.marked(Index.of(7), 0, 3_000);
        assertThat(first.isDue(0, true)).isTrue();
        assertThat(again.isDue(3_000, false)).isTrue();
        assertThat(again.isDue(90_000, true)).isFalse();
        assertThat(again.isDue(200_000, true)).isTrue();
    }

    @Test
    void smallCommandsHaveAReserveAndAnOperatorsSnapshotPassesEvenAfterIt() {
        limit(R1, LIMIT, true);
        limit(R2, LIMIT, true);
        fill(LARGE);
        assertThat(write(SMALL)).isEmpty();
        Rejection rejection = fill(SMALL);
        assertThat(rejection.reason()).contains("r1", "its snapshots fail");
        assertThat(log().sizeBytes()).isBetween(LIMIT, LIMIT + 2 * ENTRY_BYTES);
        assertThat(leader.mark(0).actions(LeaderAction.Accept.class)).hasSize(1);
    }

    @Test
    void aFullFollowerGetsNoMoreEntriesAndStopsNoWrites() {
        limit(R1, LIMIT, false);
        limit(R2, LIMIT, false);
        limit(R3, 4_096, true);
        writeLarge(20);
        assertThat(log().totalBytes(leader.progress(R3).match())).isBetween(4_096L, 5_120L);
    }

    /** Snapshots take as long as the voters', so within its limit it would stay one behind. */
    @Test
    void aRecoveringReplicaMayExceedItsLimitToCatchUpForItsReadmission() {
        limit(R1, LIMIT, false);
        limit(R2, LIMIT, false);
        LogRoom room = new LogRoom(0, new LogLimit(4_096, false));
        Report report =
                new Report(List.of(), Optional.empty(), false, Optional.empty(), true, room);
        leader.opened(asRecovering(R3), "1/1");
        for (int i = 0; i < 20; i++) {
            leader.reported(asRecovering(R3), leader.progress(R3).next().value() - 1, report);
            writeLarge(1);
        }
        assertThat(log().totalBytes(leader.progress(R3).match())).isBetween(7_168L, 8_192L);
    }

    @Test
    void aFullFollowerThatTheQuorumNeedsIsNamedInTheRejection() {
        limit(R1, LIMIT, false);
        limit(R2, 4_096, true);
        assertThat(fill(LARGE).reason()).contains("r2", "4 KiB", "its snapshots fail");
    }

    @Test
    void aFullFollowerGetsTheEntriesThatCannotCommitWithoutIt() {
        limit(R1, LIMIT, false);
        limit(R2, 1_024, true);
        fill(SMALL);
        assertThat(leader.mark(0).sentTo(R2, Message.Append.class)).isEmpty();
        leader.after(300);
        respond();
        respond();
        assertThat(leader.commitIndex()).isEqualTo(leader.lastIndex());
    }

    @Test
    void aLeaderHandsOverIfOnlyItsOwnSnapshotsFail() {
        limit(R1, LIMIT, true);
        limit(R2, LIMIT, false);
        limit(R3, LIMIT, true);
        fill(LARGE);
        assertThat(leader.after(1).actions(LeaderAction.HandOver.class)).isEmpty();
        limit(R3, LIMIT, false);
        assertThat(leader.after(1).actions(LeaderAction.HandOver.class))
                .singleElement()
                .asString()
                .contains("the snapshots of r1 fail");
    }

    /** Only further entries make r3 try another snapshot. */
    @Test
    void aVoterWhoseLastSnapshotFailedCountsForASuccessorWhileItHasRoom() {
        limit(R1, LIMIT, true);
        limit(R2, LIMIT, false);
        limit(R3, 2 * LIMIT, true);
        fill(LARGE);
        assertThat(leader.after(1).actions(LeaderAction.HandOver.class)).hasSize(1);
    }

    /** An idle leader gets a tick only once in each heartbeat interval. */
    @Test
    void aLeaderThatPollsForRoomIsNotIdle() {
        for (ReplicaId each : List.of(R1, R2, R3)) limit(each, LIMIT, false);
        assertThat(isIdle()).isTrue();
        save(R2, LIMIT / 2);
        assertThat(isIdle()).as("while a snapshot sets the pace").isFalse();
        save(R2, 0);
        fill(LARGE);
        assertThat(isIdle()).as("while the logs are full").isFalse();
        for (ReplicaId each : List.of(R1, R2, R3)) limit(each, LIMIT, true);
        assertThat(isIdle()).as("while no snapshot will make room").isTrue();
    }

    private boolean isIdle() {
        leader.after(1);
        respond();
        return new LeaderRules(SafetyRules.ALL, SETTINGS, 0).isIdle(leader.state());
    }

    /** The handshake of a replica that has restarted shows the no-op entry, but no limit. */
    @Test
    void aLeaderServesOnlyOnceItKnowsTheLimitOfItsLog() {
        leader = LeaderFixture.fencing("1/1", SETTINGS);
        leader.opened(asVoter(R1), log().lastId().toString());
        leader.opened(asVoter(R2), "1/1").acknowledged(R2, leader.lastIndex());
        assertThat(leader.commitIndex()).isEqualTo(leader.lastIndex());
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        limit(R1, LIMIT, false);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    /** r3 does not respond. Only r2 could reach it, and lead a quorum with room. */
    @ParameterizedTest
    @CsvSource({"true, false, 1", "true, true, 0", "false, true, 0", "false, false, 0"})
    void aLeaderWithoutRoomHandsOverToOneVoterOnceTheOtherIsUnresponsive(
            boolean leaderFails, boolean followerFails, int handOvers) {
        limit(R1, LIMIT, leaderFails);
        limit(R2, LIMIT, followerFails);
        fill(LARGE);
        leader.after(LeaderFixture.SETTINGS.checkQuorumMillis() - 1);
        assertThat(leader.actions(LeaderAction.HandOver.class)).isEmpty();
        respond();
        assertThat(leader.after(1).actions(LeaderAction.HandOver.class)).hasSize(handOvers);
    }

    /** The local replica is at twice its limit, and declines the no-op entry. */
    @Test
    void aLeaderWithoutRoomNeedNotServeInOrderToHandOver() {
        leader = LeaderFixture.fencing("1/1", SETTINGS);
        leader.opened(asVoter(R1), "1/1").opened(asVoter(R2), "1/1");
        LogRoom room = new LogRoom(0, new LogLimit(1, true));
        Report full = new Report(List.of(), Optional.empty(), false, Optional.empty(), false, room);
        leader.after(LeaderFixture.SETTINGS.checkQuorumMillis() - 1);
        leader.reported(R1, 1, full).acknowledged(R2, 1);
        assertThat(leader.after(1).actions(LeaderAction.HandOver.class)).isEmpty();
        leader.acknowledged(R2, leader.lastIndex());
        assertThat(leader.after(1).actions(LeaderAction.HandOver.class)).hasSize(1);
    }

    /** Two such voters would otherwise pass the leadership back and forth. */
    @Test
    void aVoterWhoseLogStaysFullIsTheLastChoiceAsSuccessor() {
        limit(R1, LIMIT, true);
        limit(R2, LIMIT, true);
        limit(R3, LIMIT, false);
        fill(LARGE);
        assertThat(Successors.best(leader.state(), Set.of(R2, R3))).contains(R3);
        assertThat(Successors.best(leader.state(), Set.of(R2))).contains(R2);
    }

    @Test
    void aVoterWhoseSnapshotsFailIsWaitedForAsAWitnessOnlyUntilItsLogIsFull() {
        writeLarge(1);
        limit(R1, LIMIT, false);
        limit(R2, LIMIT, false);
        Snapshot old = takeSnapshot();
        report(R1, Optional.of(old), new LogRoom(0, new LogLimit(LIMIT, true)));
        writeLarge(1);
        Snapshot lone = snapshot(log().position(log().lastId().index()));
        assertThat(isTrusted(lone)).isFalse();
        fill(LARGE);
        assertThat(isTrusted(lone)).isTrue();
    }

    private boolean isTrusted(Snapshot snapshot) {
        report(R2, Optional.of(snapshot), new LogRoom(0, LogLimit.NONE));
        LeaderStep step = new LeaderStep(leader.after(300).state());
        return Witnesses.at(SafetyRules.ALL, step, snapshot.index()).trust(snapshot, true);
    }

    @Test
    void aLimitBelowTheSpacingOfSnapshotsIsMetByMarkers() {
        leader = serving(SnapshotSettings.standard());
        limit(R1, LIMIT, false);
        limit(R2, LIMIT, false);
        writeLarge(15);
        assertThat(log().newestMarker(log().lastId().index())).isEqualTo(Index.ZERO);
        writeLarge(10);
        assertThat(log().totalBytes(log().newestMarker(log().lastId().index())))
                .isBetween(LIMIT / 2, LIMIT / 2 + 2 * LARGE);
    }

    @Test
    void aReplicaThatLagsIsLeftBehindBeforeItSlowsAWrite() {
        limit(R1, LIMIT, false);
        limit(R2, LIMIT, false);
        leader.opened(asVoter(R3), "1/1");
        writeLarge(16);
        takeSnapshot();
        assertThat(log().base().index()).isEqualTo(Index.of(1));
        writeLarge(24);
        assertThat(leader.progress(R3).catchUp()).isPresent();
    }

    /** r3 returns without a log, and starts to fetch a snapshot. */
    private Snapshot startTransfer() {
        writeLarge(1);
        limit(R1, LIMIT, false);
        limit(R2, LIMIT, false);
        Snapshot offered = takeSnapshot();
        leader.opened(asVoter(R3), "0/0");
        fetched(offered, 0);
        return offered;
    }

    private void fetched(Snapshot snapshot, int chunks) {
        fetched(snapshot, chunks, 0);
    }

    private void fetched(Snapshot snapshot, int chunks, int found) {
        LeaderState s = leader.state();
        leader.on(
                new Response.SnapshotProgress(
                        asVoter(R3),
                        s.term(),
                        s.id(),
                        leader.progress(R3).stream(),
                        snapshot.id(),
                        R2,
                        chunks,
                        found,
                        Optional.empty()));
    }

    @Test
    void aTransferThatIsSlowerThanTheWritesSetsTheirPace() {
        Snapshot offered = startTransfer();
        long sizeBytes = 0;
        for (int chunks = 0; chunks <= offered.chunks(); chunks++) {
            fetched(offered, chunks);
            assertThat(fill(LARGE).reason()).contains("until r3 has caught up");
            assertThat(log().sizeBytes()).isGreaterThan(sizeBytes).isLessThan(LIMIT);
            sizeBytes = log().sizeBytes();
            takeSnapshot();
            assertThat(log().base()).isEqualTo(offered.at());
        }
    }

    private long totalBytes() {
        return log().totalBytes(log().lastId().index());
    }

    /** Returns how many bytes the leader admits now. */
    private long admitted() {
        long before = totalBytes();
        fill(300);
        return totalBytes() - before;
    }

    private Snapshot offered() {
        return leader.progress(R3)
                .catchUp()
                .flatMap(SnapshotCatchUp::offer)
                .orElseThrow()
                .snapshot();
    }

    @Test
    void theRoomIsSpreadOverTheMissingChunksAndNotOverThoseThatWereFound() {
        segmentChunks = 1_000;
        Snapshot offered = startTransfer();
        assertThat(admitted()).isBetween(LIMIT / 5, LIMIT / 4);
        int found = offered.chunks() - 8;
        fetched(offered, found, found);
        assertThat(admitted()).isZero();

        for (int chunks = found + 1; chunks < offered.chunks(); chunks++) {
            takeSnapshot();
            fetched(offered, chunks, found);
            assertThat(admitted()).isBetween(LIMIT / 24, LIMIT / 12);
        }
        fetched(offered, offered.chunks(), found);

        assertThat(admitted()).isGreaterThan(LIMIT / 5);
        assertThat(offered()).isEqualTo(offered);
    }

    /**
     * The state is 250 times the log. Each written byte makes r3 lack {@code churn} more bytes of
     * the next snapshot.
     */
    @ParameterizedTest
    @CsvSource({"0, 30, 33", "15, 30, 33", "40, 50, 128", "100, 120, 256"})
    void aLargeStateArrivesThroughSeveralOffersWhileWritesContinue(
            int churn, int ratioMin, int ratioMax) {
        segmentChunks = 500;
        Snapshot offered = startTransfer();
        long snapshotBytes = totalBytes();
        int offers = 1;
        int found = 0;
        int stored = 0;
        int received = 0;
        int idle = 0;
        while (stored < offered.chunks()) {
            pass();
            fetched(offered, ++stored, found);
            assertThat(++received).isLessThan(5 * segmentChunks);
            idle = admitted() > 0 ? 0 : idle + 1;
            assertThat(idle).as("chunks without a write").isLessThan(8);
            if (totalBytes() - snapshotBytes >= LIMIT / 2) {
                snapshotBytes = takeSnapshot().position().totalBytes();
            }
            if (offered().equals(offered)) continue;
            long written = offered().position().totalBytes() - offered.position().totalBytes();
            found = (int) Math.max(0, stored - churn * written / CHUNK_BYTES);
            stored = found;
            offered = offered();
            offers++;
            assertThat(leader.progress(R3).catchUp().orElseThrow().failedSources()).isEmpty();
        }

        assertThat(offers).isGreaterThan(3);
        assertThat(leader.progress(R3).transferWait().failures()).isEqualTo(1);
        long ratio = (long) received * CHUNK_BYTES / (totalBytes() - LIMIT / 2);
        assertThat((int) ratio).isBetween(ratioMin, ratioMax);
    }

    @Test
    void anOfferIsHeldUntilThereIsANewerSnapshot() {
        segmentChunks = 500;
        Snapshot offered = startTransfer();
        for (int chunks = 1; chunks < 60; chunks++) {
            fetched(offered, chunks);
            admitted();
        }
        assertThat(offered()).isEqualTo(offered);

        Snapshot newer = takeSnapshot();
        assertThat(log().holds(offered.at())).isTrue();
        fetched(offered, 60);

        assertThat(offered()).isEqualTo(newer);
        assertThat(log().base()).isEqualTo(newer.at());
    }

    @Test
    void aReceiverThatFallsSilentIsNotWaitedFor() {
        startTransfer();
        fill(LARGE);
        for (int i = 0; i < 10; i++) pass();
        assertThat(write(LARGE)).isEmpty();
    }

    @Test
    void aReceiverThatMakesNoProgressIsNotWaitedForAndThenRests() {
        Snapshot offered = startTransfer();
        fill(LARGE);
        for (int i = 0; i < 19; i++) fetchNothing(offered);
        assertThat(write(LARGE)).isPresent();
        fetchNothing(offered);
        fetched(offered, 1);
        assertThat(write(LARGE)).isEmpty();
    }

    private void fetchNothing(Snapshot offered) {
        pass();
        fetched(offered, 0);
    }

    private void pass() {
        leader.after(100);
        respond();
    }

    @Test
    void theRestAfterAWaitDoublesWhileTransfersFail() {
        TransferWait first = TransferWait.NONE.fetching(0, 0, 0, 100);
        assertThat(first.fetching(1, 0, 499, 100)).isEqualTo(first);
        TransferWait second = first.fetching(0, 0, 500, 100);
        assertThat(second.isActive(500)).isTrue();
        assertThat(second.fetching(0, 0, 1_399, 100)).isEqualTo(second);
        assertThat(second.completed(550).fetching(0, 0, 650, 100).isActive(650)).isTrue();
    }

    @Test
    void aLeaderKeepsNoSecondReferenceToTheLogThatItAdopted() {
        assertThat(leader.state().election().recovery()).isEmpty();
    }
}
