package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.log;
import static io.ringfence.protocol.Replicas.snapshot;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static io.ringfence.protocol.internal.replica.ReplicaScene.takingAndFollowing;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Snapshots at each fourth entry, fingerprints at each second, two entries of tail. */
class ReplicaSnapshotsTest {
    private static final String SIX = "1/1 1/2 1/3 1/4 1/5 1/6";

    private static Snapshot taken(String log, long at) {
        return snapshot(log(log).position(Index.of(at)));
    }

    /** r2 has six entries, all committed, and the snapshot at 4. */
    private static ReplicaScene holding() {
        return takingAndFollowing(1, SIX, 6).on(new Local.SnapshotWritten(taken(SIX, 4)));
    }

    private static SnapshotChunkMessage.FetchChunk fetch(SnapshotId id, int chunk) {
        return new SnapshotChunkMessage.FetchChunk(R3, Term.of(1), L1, id, chunk);
    }

    @Test
    @DisplayName(
            "N1 A snapshot is taken between two applies, so it has the state at exactly its entry")
    void aSnapshotIsTakenBetweenTwoApplies() {
        ReplicaScene r2 = takingAndFollowing(1, "1/1", 1);
        r2.on(append(1, L1, "1/1", "1/2 1/3 1/4 1/5", 5));
        assertThat(r2.actions().subList(1, 7))
                .isEqualTo(
                        List.of(
                                new Action.Apply(Index.of(2)),
                                new Action.TakeFingerprint(id("1/2")),
                                new Action.Apply(Index.of(4)),
                                new Action.TakeFingerprint(id("1/4")),
                                new Action.TakeSnapshot(log(SIX).position(Index.of(4))),
                                new Action.Apply(Index.of(5))));
    }

    @Test
    void aSoleVoterSkipsOnlyIfItsStateHasASecondCopy() {
        Founding three = Replicas.FOUNDING;
        Founding alone =
                new Founding(
                        three.group(), three.term(), three.voters().tailMap(R3), three.origin());
        ReplicaState r3 =
                ReplicaStateBuilder.builder(Replicas.voter(R3, 1, SIX))
                        .founding(Optional.of(alone))
                        .build();
        var rules =
                new ReplicaSnapshots(
                        SafetyRules.ALL,
                        new SnapshotSettings(4, 10_000, 2, 2, 10_000, 100_000, 2, 300));
        for (boolean copy : List.of(false, true)) {
            VolatileState busy =
                    VolatileState.NONE.skipping(new SnapshotSkipping(10_000, 60_000, copy, 1));
            assertThat(rules.advancing(r3, busy, Index.of(1), Index.of(6)))
                    .filteredOn(Action.TakeSnapshot.class::isInstance)
                    .hasSize(copy ? 0 : 1);
        }
    }

    @Test
    void aPositionThatWasPassedIsNotPassedAgain() {
        ReplicaScene r2 = takingAndFollowing(1, "1/1 1/2 1/3 1/4", 4);
        r2.on(append(1, L1, "1/4", "1/5", 5));
        assertThat(r2.actions(Action.TakeSnapshot.class)).isEmpty();
        assertThat(r2.actions(Action.TakeFingerprint.class)).isEmpty();
        assertThat(r2.actions(Action.Apply.class)).containsExactly(new Action.Apply(Index.of(5)));
    }

    @Test
    void ofManyPositionsPassedAtOnceTheNewestSnapshotIsTaken() {
        ReplicaScene r2 = takingAndFollowing(1, "1/1", 1);
        r2.on(append(1, L1, "1/1", "1/2 1/3 1/4 1/5 1/6 1/7 1/8 1/9", 9));
        assertThat(r2.actions(Action.TakeSnapshot.class)).hasSize(1);
        assertThat(r2.actions(Action.TakeSnapshot.class).get(0).at().id()).isEqualTo(id("1/8"));
        assertThat(r2.actions(Action.TakeFingerprint.class)).hasSize(4);
    }

    @Test
    void aReplicaThatIsBeingRebuiltTakesSnapshots() {
        ReplicaScene r2 = ReplicaScene.taking(Replicas.recovering(R2, 1));
        r2.on(ReplicaScene.open(1, L1, 1)).on(append(1, L1, "0/0", SIX, 6));
        assertThat(r2.actions(Action.TakeSnapshot.class))
                .containsExactly(new Action.TakeSnapshot(r2.state().log().position(Index.of(4))));
    }

    @Test
    void withoutSettingsNothingIsTaken() {
        ReplicaScene r2 = ReplicaScene.following(1, "1/1", 1);
        r2.on(append(1, L1, "1/1", "1/2 1/3 1/4 1/5", 5));
        assertThat(r2.actions(Action.Apply.class)).containsExactly(new Action.Apply(Index.of(5)));
        assertThat(r2.actions()).hasSize(3);
    }

    @Test
    @DisplayName(
            "N14 The log is compacted and old snapshots are removed only after the snapshot's"
                    + " event")
    void aSnapshotCountsOnlyOnceItsEventIsWritten() {
        ReplicaScene r2 = holding();
        Snapshot snapshot = taken(SIX, 4);
        assertThat(r2.events()).isEqualTo(List.of(new Event.SnapshotTaken(snapshot, id("1/2"))));
        assertThat(r2.state().log().base()).isEqualTo(id("1/2"));
        assertThat(r2.state().snapshot()).contains(snapshot);
        assertThat(r2.actions(Action.DropChunks.class))
                .containsExactly(new Action.DropChunks(Index.of(4), List.of(snapshot.id())));
    }

    @Test
    void anObsoleteSnapshotIsDropped() {
        ReplicaScene r2 = holding().on(new Local.SnapshotWritten(taken(SIX, 3)));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions())
                .containsExactly(new Action.DropChunks(Index.of(3), List.of(taken(SIX, 4).id())));
        r2.on(new Local.SnapshotWritten(snapshot("2/6")));
        assertThat(r2.events()).isEmpty();
        ReplicaScene recovering = ReplicaScene.taking(Replicas.recovering(R2, 1));
        recovering.on(new Local.SnapshotWritten(taken(SIX, 4)));
        assertThat(recovering.events()).isEmpty();
    }

    @Test
    @DisplayName("N14 A start restores the snapshot, and removes older ones")
    void aStartRestoresTheSnapshot() {
        ReplicaScene r2 = ReplicaScene.taking(holding().state()).on(new Local.Recovered());
        Snapshot snapshot = taken(SIX, 4);
        assertThat(r2.actions())
                .isEqualTo(
                        List.of(
                                new Action.Keep(VolatileState.NONE.restoring()),
                                new Action.DropChunks(Index.of(4), List.of(snapshot.id())),
                                new Action.Restore(snapshot),
                                new Action.TakeFingerprint(id("1/4")),
                                new Action.Apply(Index.of(6)),
                                new Action.TakeFingerprint(id("1/6"))));
    }

    @Test
    void aStartWithoutASnapshotAppliesWhatIsCommitted() {
        ReplicaScene r2 = ReplicaScene.of(Replicas.voter(R2, 1, Optional.of(L1), SIX, 5));
        assertThat(r2.on(new Local.Recovered()).actions())
                .containsExactly(new Action.Apply(Index.of(5)));
        ReplicaScene blank = ReplicaScene.taking(ReplicaState.blank(R2));
        assertThat(blank.on(new Local.Recovered()).actions()).isEmpty();
    }

    @Test
    void aLostSnapshotQuarantinesTheReplica() {
        ReplicaScene r2 = holding();
        r2.on(new Local.SnapshotLost(snapshot("1/3").id(), "of another"));
        assertThat(r2.events()).isEmpty();
        r2.on(new Local.SnapshotLost(taken(SIX, 4).id(), "chunk 1 is gone"));
        assertThat(r2.state().standing().isRecovering()).isTrue();
        assertThat(r2.actions(Action.ReportCritical.class)).hasSize(1);
        Incarnation now = r2.state().standing().incarnation();
        r2.on(new Local.SnapshotLost(taken(SIX, 4).id(), "chunk 1 is gone"));
        assertThat(r2.state().standing().incarnation()).isEqualTo(now);
    }

    @Test
    void chunksAreSentToTheRequester() {
        SnapshotId id = taken(SIX, 4).id();
        ReplicaScene r2 = holding().on(fetch(id, 1));
        assertThat(r2.actions(Action.SendChunk.class))
                .containsExactly(new Action.SendChunk(fetch(id, 1)));
        assertThat(r2.events()).isEmpty();
    }

    @Test
    @DisplayName(
            "§13.7 Requests for chunks of another snapshot are rejected, even at the same entry")
    void requestsForAnotherSnapshotAreRejected() {
        SnapshotId other = new SnapshotId(id("1/4"), new Digest("dd"));
        ReplicaScene r2 = holding().on(fetch(other, 1));
        assertThat(r2.actions(Action.SendChunk.class)).isEmpty();
        Action.SendChunkMessage sent = r2.actions(Action.SendChunkMessage.class).get(0);
        assertThat(sent.to()).isEqualTo(R3);
        assertThat(sent.message()).isInstanceOf(SnapshotChunkMessage.ChunkRefused.class);
    }

    @Test
    void aRecoveringReplicaServesNoChunks() {
        ReplicaScene r2 = holding();
        SnapshotId id = taken(SIX, 4).id();
        r2.on(
                new Message.Quarantine(
                        Term.of(1), L1, new StreamId(1), "it differs", Optional.empty()));
        assertThat(r2.state().standing().isRecovering()).isTrue();
        assertThat(r2.on(fetch(id, 1)).actions(Action.SendChunk.class)).isEmpty();
    }

    @Test
    @DisplayName("N8 An obsolete snapshot is kept for as long as its chunks are requested")
    void aPinnedSnapshotIsKept() {
        ReplicaScene r2 = holding();
        SnapshotId old = taken(SIX, 4).id();
        r2.at(100).on(fetch(old, 0));
        r2.on(append(1, L1, "1/6", "1/7 1/8", 8));
        Snapshot newer = snapshot(r2.state().log().position(Index.of(8)));
        r2.on(new Local.SnapshotWritten(newer));
        r2.on(append(1, L1, "1/8", "1/9 1/10 1/11 1/12", 12));
        Snapshot newest = snapshot(r2.state().log().position(Index.of(12)));
        r2.on(new Local.SnapshotWritten(newest));
        assertThat(r2.actions(Action.DropChunks.class).get(0).except())
                .containsExactly(newest.id(), newer.id(), old);
        assertThat(r2.on(fetch(old, 1)).actions(Action.SendChunk.class)).hasSize(1);
        assertThat(r2.at(3_099).actions(Action.DropChunks.class)).isEmpty();
        assertThat(r2.at(3_100).actions(Action.DropChunks.class))
                .containsExactly(
                        new Action.DropChunks(Index.of(4), List.of(newest.id(), newer.id())));
        assertThat(r2.on(fetch(old, 2)).actions(Action.SendChunk.class)).isEmpty();
    }

    @Test
    @DisplayName("N8 Two replicas read two snapshots, and the previous snapshot is served too")
    void twoReplicasReadTwoSnapshots() {
        ReplicaScene r2 = holding().on(fetch(taken(SIX, 4).id(), 0));
        r2.on(append(1, L1, "1/6", "1/7 1/8", 8));
        Snapshot newer = snapshot(r2.state().log().position(Index.of(8)));
        r2.on(new Local.SnapshotWritten(newer));
        r2.on(new SnapshotChunkMessage.FetchChunk(R1, Term.of(1), L1, newer.id(), 0));
        assertThat(r2.on(fetch(taken(SIX, 4).id(), 1)).actions(Action.SendChunk.class)).hasSize(1);
        assertThat(r2.volatileState().snapshotPins().orElseThrow().pins()).containsOnlyKeys(R1, R3);
        assertThat(r2.on(fetch(newer.id(), 0)).actions(Action.SendChunk.class)).hasSize(1);
        assertThat(r2.volatileState().snapshotPins().orElseThrow().snapshots())
                .containsExactly(newer.id());
    }

    @Test
    @DisplayName("V19 A voter reports that it is restoring, because its snapshot may be damaged")
    void aVoterReportsThatItIsRestoring() {
        ReplicaScene r2 = ReplicaScene.taking(holding().state()).on(new Local.Recovered());
        r2.on(ReplicaScene.open(1, L1, 1));
        assertThat(reported(r2.on(append(1, L1, "1/6", "", 6))).restoring()).isTrue();
        assertThat(reported(r2.on(append(1, L1, "1/6", "1/7", 6))).restoring()).isTrue();
        r2.on(new Local.FingerprintTaken(taken(SIX, 4).fingerprint()));
        assertThat(reported(r2.on(append(1, L1, "1/7", "", 6))).restoring()).isFalse();
    }

    @Test
    void aSnapshotIsReportedOnHeartbeatsAndWhenItIsNew() {
        ReplicaScene r2 = holding();
        Optional<Snapshot> held = Optional.of(taken(SIX, 4));
        assertThat(reported(r2.on(append(1, L1, "1/6", "1/7", 6))).snapshot()).isEqualTo(held);
        assertThat(reported(r2.on(append(1, L1, "1/7", "1/8", 6)))).isEqualTo(Report.NONE);
        assertThat(reported(r2.on(append(1, L1, "1/8", "", 6))).snapshot()).isEqualTo(held);
    }

    @Test
    @DisplayName("N11 Fingerprints are reported once, the newest eight of them")
    void fingerprintsAreReportedOnce() {
        ReplicaScene r2 = takingAndFollowing(1, SIX, 6);
        for (int i = 1; i <= 9; i++) {
            Fingerprint f = new Fingerprint(EntryId.of(1, i), new Digest("0" + i), Digest.NONE);
            r2.on(new Local.FingerprintTaken(f));
        }
        List<Fingerprint> first = reported(r2.on(append(1, L1, "1/6", "", 6))).fingerprints();
        assertThat(first).hasSize(8);
        assertThat(first.get(0).index()).isEqualTo(Index.of(2));
        assertThat(reported(r2.on(append(1, L1, "1/6", "", 6))).fingerprints()).isEmpty();
    }

    @Test
    void aRecoveringReplicaReportsNoDigestsButOffersAComparison() {
        ReplicaScene r2 = ReplicaScene.taking(Replicas.recovering(R2, 1));
        r2.on(new Local.FingerprintTaken(snapshot("1/4").fingerprint()));
        r2.on(ReplicaScene.open(1, L1, 1)).on(append(1, L1, "0/0", SIX, 6));
        assertThat(reported(r2))
                .isEqualTo(
                        new Report(
                                List.of(),
                                Optional.empty(),
                                false,
                                Optional.empty(),
                                true,
                                LogRoom.UNLIMITED));
    }

    @Test
    void aSnapshotOfACopiedStateIsACopyUntilALeaderConfirmsIt() {
        Snapshot copy = snapshot("1/4").withCopyOf(Optional.of(Replicas.R1));
        ReplicaState disk =
                takingAndFollowing(1, SIX, 3).state().apply(new Event.SnapshotInstalled(copy));
        ReplicaScene r2 = ReplicaScene.taking(disk).on(ReplicaScene.open(1, L1, 1));
        r2.on(append(1, L1, "1/6", "", 6));
        Snapshot next = r2.on(written(r2, 5)).state().snapshot().orElseThrow();
        assertThat(next.copyOf()).contains(Replicas.R1);

        r2.on(new Message.InstallSnapshot(Term.of(1), L1, new StreamId(1), next, R2, true));
        assertThat(reported(r2).snapshot().orElseThrow().copyOf()).isEmpty();
        assertThat(r2.on(written(r2, 6)).state().snapshot().orElseThrow().copyOf()).isEmpty();
    }

    private static Local.SnapshotWritten written(ReplicaScene r2, long index) {
        Snapshot s = snapshot("1/" + index);
        return new Local.SnapshotWritten(
                new Snapshot(
                        r2.state().log().position(s.index()),
                        s.chain(),
                        s.state(),
                        s.content(),
                        s.chunks(),
                        s.bytes()));
    }

    @Test
    void aVerdictAboutAnotherIncarnationIsIgnored() {
        ReplicaScene r2 = takingAndFollowing(1, SIX, 6);
        Optional<Incarnation> other = Optional.of(r2.state().standing().incarnation().next());
        r2.on(new Message.Quarantine(Term.of(1), L1, new StreamId(1), "it differs", other));
        assertThat(r2.events()).isEmpty();
    }

    private static Report reported(ReplicaScene scene) {
        return scene.response(Response.Appended.class).report();
    }

    @Test
    @DisplayName("N11 A replica that differs from a quorum is durably quarantined")
    void aDivergedReplicaIsQuarantined() {
        ReplicaScene r2 = takingAndFollowing(1, SIX, 6);
        r2.on(
                new Message.Quarantine(
                        Term.of(1), L1, new StreamId(1), "it differs", Optional.empty()));
        assertThat(r2.events()).isEqualTo(List.of(new Event.Quarantined("it differs")));
        assertThat(r2.actions(Action.ReportCritical.class)).hasSize(1);
        assertThat(r2.volatileState().leader()).isEmpty();
        Message.Quarantine again =
                new Message.Quarantine(
                        Term.of(1), L1, new StreamId(1), "it differs", Optional.empty());
        assertThat(r2.on(again).response()).isInstanceOf(Response.StreamUnknown.class);
        assertThat(r2.events()).isEmpty();
    }

    @Test
    @DisplayName("F3 A verdict of an older term is fenced")
    void aVerdictOfAnOlderTermIsFenced() {
        ReplicaScene r2 = takingAndFollowing(5, SIX, 6);
        r2.on(
                new Message.Quarantine(
                        Term.of(4), L1, new StreamId(1), "it differs", Optional.empty()));
        assertThat(r2.response()).isInstanceOf(Response.Fenced.class);
        assertThat(r2.state().standing().isVoter()).isTrue();
    }
}
