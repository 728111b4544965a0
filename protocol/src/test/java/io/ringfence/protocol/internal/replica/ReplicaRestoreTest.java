package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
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
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Snapshots at every fourth entry; r2 has those at 4 and 8, and ten entries, nine committed. */
class ReplicaRestoreTest {
    private static final String TEN = "1/1 1/2 1/3 1/4 1/5 1/6 1/7 1/8 1/9 1/10";
    private static final Snapshot AT_4 = at(4);
    private static final Snapshot AT_8 = at(8);
    private static final String WHY = "chunk 1 is missing";

    private static Snapshot at(long index) {
        return snapshot(log(TEN).position(Index.of(index)));
    }

    private static Local.SnapshotLost lost(Snapshot snapshot) {
        return new Local.SnapshotLost(snapshot.id(), WHY);
    }

    private static ReplicaState holding() {
        ReplicaScene r2 = takingAndFollowing(1, TEN, 9);
        return r2.on(new Local.SnapshotWritten(AT_4)).on(new Local.SnapshotWritten(AT_8)).state();
    }

    /** A restarted replica that already follows L1. */
    private static ReplicaScene restarted(ReplicaState state) {
        return ReplicaScene.taking(state).on(ReplicaScene.open(1, L1, 1)).on(new Local.Recovered());
    }

    /** The newest snapshot is unreadable, and the previous one has been restored. */
    private static ReplicaScene fallenBack() {
        return read(restarted(holding()).on(lost(AT_8)));
    }

    private static ReplicaScene read(ReplicaScene r2) {
        return r2.on(new Local.FingerprintTaken(AT_4.fingerprint()));
    }

    @Test
    @DisplayName("The previous snapshot is kept too, and the log reaches back to it")
    void thePreviousSnapshotIsKeptToo() {
        ReplicaState r2 = holding();
        assertThat(r2.snapshots().newest()).contains(AT_8);
        assertThat(r2.snapshots().before()).contains(AT_4);
        assertThat(r2.log().base()).isEqualTo(id("1/4"));
        ReplicaScene longer = ReplicaScene.taking(r2).on(ReplicaScene.open(1, L1, 1));
        longer.on(append(1, L1, "1/10", "1/11 1/12", 12));
        Snapshot at12 = snapshot(longer.state().log().position(Index.of(12)));
        longer.on(new Local.SnapshotWritten(at12));
        assertThat(longer.state().snapshots().before()).contains(AT_8);
        assertThat(longer.state().log().base()).isEqualTo(id("1/8"));
        assertThat(longer.actions(Action.DropChunks.class))
                .containsExactly(
                        new Action.DropChunks(Index.of(12), List.of(at12.id(), AT_8.id())));
    }

    @Test
    void aFullDiskKeepsNoPreviousSnapshotThatIsLargerThanTheNewOne() {
        Snapshot smaller =
                new Snapshot(AT_8.position(), AT_8.chain(), AT_8.state(), AT_8.content(), 1, 100);
        ReplicaScene full = afterTwoSnapshots(new Local.SnapshotWritten(smaller, true));
        assertThat(full.state().snapshots().before()).isEmpty();
        assertThat(full.actions(Action.DropChunks.class))
                .containsExactly(new Action.DropChunks(Index.of(8), List.of(smaller.id())));

        ReplicaScene withRoom = afterTwoSnapshots(new Local.SnapshotWritten(smaller, false));
        assertThat(withRoom.state().snapshots().before()).contains(AT_4);
        ReplicaScene equalSize = afterTwoSnapshots(new Local.SnapshotWritten(AT_8, true));
        assertThat(equalSize.state().snapshots().before()).contains(AT_4);
    }

    @Test
    void aPreviousSnapshotMakesRoomForOneOfSegmentsEvenIfThatIsLarger() {
        Snapshot larger = AT_8.withSegments(1, 1_000);

        ReplicaScene lacking = afterTwoSnapshots(new Local.SnapshotWritten(larger, true));
        ReplicaScene withRoom = afterTwoSnapshots(new Local.SnapshotWritten(larger, false));

        assertThat(lacking.state().snapshots().before()).isEmpty();
        assertThat(withRoom.state().snapshots().before()).contains(AT_4);
    }

    private static ReplicaScene afterTwoSnapshots(Local.SnapshotWritten second) {
        return takingAndFollowing(1, TEN, 9).on(new Local.SnapshotWritten(AT_4)).on(second);
    }

    private static VolatileState following() {
        return ReplicaScene.taking(holding()).on(ReplicaScene.open(1, L1, 1)).volatileState();
    }

    @Test
    void aStartKeepsBothSnapshotsAndRestoresTheNewest() {
        assertThat(restarted(holding()).actions())
                .isEqualTo(
                        List.of(
                                new Action.Keep(following().restoring()),
                                new Action.DropChunks(Index.of(8), List.of(AT_8.id(), AT_4.id())),
                                new Action.Restore(AT_8),
                                new Action.TakeFingerprint(id("1/8")),
                                new Action.Apply(Index.of(9))));
    }

    @Test
    @DisplayName("N9 A lost newest snapshot is refused, removed, and retaken from the previous one")
    void aLostSnapshotFallsBackToThePreviousOne() {
        ReplicaScene r2 = restarted(holding()).on(lost(AT_8));
        assertThat(r2.events()).isEqualTo(List.of(new Event.SnapshotRefused(AT_8.id(), WHY)));
        assertThat(r2.state().standing().isVoter()).isTrue();
        assertThat(r2.state().snapshot()).contains(AT_4);
        assertThat(r2.actions(Action.Report.class).get(0).sentence()).contains("1/8", WHY, "1/4");
        assertThat(r2.actions().subList(2, r2.actions().size()))
                .isEqualTo(
                        List.of(
                                new Action.DropChunks(Index.of(4), List.of(AT_4.id())),
                                new Action.Restore(AT_4),
                                new Action.TakeFingerprint(id("1/4"))));
        // Only now is it safe to remove the refused snapshot.
        assertThat(read(r2).actions().subList(1, r2.actions().size()))
                .isEqualTo(
                        List.of(
                                new Action.DropSnapshot(AT_8.id()),
                                new Action.Apply(Index.of(6)),
                                new Action.TakeFingerprint(id("1/6")),
                                new Action.Apply(Index.of(8)),
                                new Action.TakeFingerprint(id("1/8")),
                                new Action.TakeSnapshot(AT_8.position()),
                                new Action.Apply(Index.of(9))));
    }

    @Test
    void entriesCommittedDuringTheFallbackAreAppliedAfterIt() {
        ReplicaScene r2 = restarted(holding()).on(append(1, L1, "1/10", "1/11", 11)).on(lost(AT_8));
        r2.on(append(1, L1, "1/11", "1/12", 12));
        assertThat(r2.actions(Action.Apply.class)).isEmpty();
        read(r2);
        List<Action.TakeSnapshot> taken = r2.actions(Action.TakeSnapshot.class);
        assertThat(taken).extracting(a -> a.at().id()).containsExactly(id("1/8"), id("1/12"));
    }

    @Test
    @DisplayName(
            "After a crash during the fallback, the previous snapshot is restored and the newest is"
                    + " retaken")
    void aCrashDuringTheFallbackChangesNothing() {
        ReplicaState after = fallenBack().state();
        ReplicaScene r2 = restarted(after);
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions().get(1))
                .isEqualTo(new Action.DropChunks(Index.of(4), List.of(AT_4.id())));
        assertThat(r2.actions().get(2)).isEqualTo(new Action.Restore(AT_4));
        assertThat(read(r2).actions(Action.TakeSnapshot.class))
                .containsExactly(new Action.TakeSnapshot(AT_8.position()));
    }

    @Test
    void aRetakenSnapshotReplacesTheRefusedOne() {
        ReplicaScene r2 = fallenBack().on(new Local.SnapshotWritten(AT_8));
        assertThat(r2.state().snapshots())
                .isEqualTo(
                        new KeptSnapshots(Optional.of(AT_8), Optional.of(AT_4), Optional.empty()));
    }

    @Test
    void aLaterSnapshotAlsoReplacesTheRefusedOne() {
        ReplicaScene r2 = fallenBack().on(append(1, L1, "1/10", "1/11 1/12", 12));
        Snapshot at12 = snapshot(r2.state().log().position(Index.of(12)));
        r2.on(new Local.SnapshotWritten(at12));
        assertThat(r2.state().snapshots().refused()).isEmpty();
        assertThat(r2.state().snapshots().before()).contains(AT_4);
    }

    @Test
    @DisplayName("N11 A retaken snapshot that differs is damage: one of the two states is wrong")
    void aRetakenSnapshotThatDiffersIsDamage() {
        Snapshot other =
                new Snapshot(AT_8.position(), AT_8.chain(), new Digest("0f"), AT_8.content(), 3, 9);
        ReplicaScene r2 = fallenBack().on(new Local.SnapshotWritten(other));
        assertThat(r2.state().standing().isRecovering()).isTrue();
        assertThat(r2.state().snapshot()).contains(AT_4);
        assertThat(r2.actions(Action.ReportCritical.class).get(0).sentence())
                .contains("1/8", "recorded");
        ReplicaScene byChain = fallenBack();
        Fingerprint f = new Fingerprint(id("1/8"), new Digest("0e"), Digest.NONE);
        byChain.on(new Local.FingerprintTaken(f));
        assertThat(byChain.state().standing().isRecovering()).isTrue();
    }

    @Test
    void anotherCodecVersionIsNotADifference() {
        Digest newer = new Digest(1, "0f");
        Snapshot again = new Snapshot(AT_8.position(), AT_8.chain(), newer, new Digest("0d"), 3, 9);
        ReplicaScene r2 = fallenBack().on(new Local.SnapshotWritten(again));
        assertThat(r2.state().snapshot()).contains(again);
    }

    @Test
    @DisplayName("N9 A replica that lost both snapshots is recovering, and reports both")
    void losingBothSnapshotsQuarantinesTheReplica() {
        ReplicaScene r2 = restarted(holding()).on(lost(AT_8)).on(lost(AT_4));
        assertThat(r2.state().standing().isRecovering()).isTrue();
        String said = r2.actions(Action.ReportCritical.class).get(0).sentence();
        assertThat(said).contains("1/4", "1/8", WHY).doesNotContain("backup");
    }

    @Test
    @DisplayName("N9 A rebuild restarts if the snapshot that it received is lost")
    void losingASnapshotRestartsTheRebuild() {
        ReplicaState curing =
                holding()
                        .apply(new Event.Quarantined("damage"))
                        .apply(new Event.RebuildStarted(Replicas.FOUNDING))
                        .apply(new Event.SnapshotInstalled(AT_8));
        ReplicaScene r2 = restarted(curing).on(lost(AT_8));
        assertThat(r2.events()).hasSize(1).first().isInstanceOf(Event.Quarantined.class);
        assertThat(r2.on(lost(AT_8)).events()).isEmpty();
    }

    @Test
    void aSoleVoterReportsThatItCannotBeRebuilt() {
        ReplicaState known = fallenBack().state();
        ReplicaState alone =
                new ReplicaState(
                        known.replica(),
                        known.incarnation(),
                        Optional.of(Replicas.foundingOf("g1", 1, R2)),
                        known.admitted(),
                        EntryId.ZERO,
                        known.recovery(),
                        known.term(),
                        known.vote(),
                        known.log(),
                        known.commitIndex(),
                        known.snapshots());
        ReplicaRules rules = ReplicaRules.of(Replicas.ROSTER, 1_000, ReplicaScene.SNAPSHOTS);
        ReplicaDecision decision = rules.on(alone, VolatileState.NONE, lost(AT_4));
        Event.Quarantined event = (Event.Quarantined) decision.events().get(0);
        assertThat(event.reason())
                .contains("no other replica can rebuild this one", "backup with ringfence restore");
    }

    @Test
    @DisplayName("A refused snapshot is not served, even to a replica that was reading it")
    void aRefusedSnapshotIsNotServed() {
        SnapshotChunkMessage.FetchChunk fetch =
                new SnapshotChunkMessage.FetchChunk(R3, Term.of(1), L1, AT_8.id(), 0);
        ReplicaScene r2 = restarted(holding()).on(fetch);
        assertThat(r2.volatileState().snapshotPins()).isPresent();
        r2.on(lost(AT_8));
        assertThat(r2.actions(Action.DropChunks.class).get(0).except()).containsExactly(AT_4.id());
        assertThat(r2.on(fetch).actions(Action.SendChunk.class)).isEmpty();
        r2.on(append(1, L1, "1/10", "", 9));
        assertThat(r2.response(Response.Appended.class).report().snapshot()).contains(AT_4);
    }

    @Test
    void aLateReportOfALostSnapshotIsIgnored() {
        ReplicaScene r2 = fallenBack().on(lost(AT_8));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions()).isEmpty();
    }

    @Test
    void aRecoverySourceFallsBackToo() {
        Incarnation other = Incarnation.first("apart");
        Event chosen = new Event.SetApart(Replicas.FOUNDING.group(), other, Term.of(9));
        ReplicaScene r2 = ReplicaScene.taking(holding().apply(chosen)).on(lost(AT_8));
        assertThat(r2.state().isRecoverySource()).isTrue();
        assertThat(r2.actions(Action.Restore.class)).containsExactly(new Action.Restore(AT_4));
        assertThat(r2.actions(Action.TakeSnapshot.class)).isEmpty();
    }

    @Test
    void anInstalledSnapshotHasNoPredecessor() {
        ReplicaState installed = holding().apply(new Event.SnapshotInstalled(snapshot("5/13")));
        assertThat(installed.snapshots()).isEqualTo(KeptSnapshots.only(snapshot("5/13")));
        ReplicaScene recovering = ReplicaScene.taking(Replicas.recovering(R2, 1));
        assertThat(recovering.state().snapshots()).isEqualTo(KeptSnapshots.NONE);
    }
}
