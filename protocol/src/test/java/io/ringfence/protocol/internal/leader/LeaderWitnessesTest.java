package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.ReplicaScene;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Whose digests count when a snapshot is offered, or a replica is quarantined or readmitted. */
class LeaderWitnessesTest {
    private static final String SEVEN = "1/1 1/2 1/3 1/4 1/5 1/6 1/7";
    private static final Snapshot AT_4 = snapshot("1/4");
    private static final Snapshot AT_7 = snapshot("1/7");
    private static final Snapshot AT_MARKER = snapshot("5/9");

    /** Serves epoch 5, with the no-op entry at index 8. */
    private final LeaderFixture leader = LeaderFixture.serving(SEVEN, ReplicaScene.SNAPSHOTS);

    private static Report holding(Snapshot snapshot) {
        return new Report(List.of(), Optional.of(snapshot));
    }

    private static Snapshot withState(Snapshot s, Digest state) {
        return new Snapshot(s.position(), s.chain(), state, new Digest("ff"), 3, 300);
    }

    private static Snapshot altered(Snapshot s) {
        return withState(s, new Digest("ee"));
    }

    private static Snapshot copy(Snapshot s, ReplicaId of) {
        return s.withCopyOf(Optional.of(of));
    }

    private long count(Class<? extends Content> kind) {
        return leader.replication().log().range(Index.of(8), Index.of(leader.lastIndex())).stream()
                .filter(entry -> kind.isInstance(entry.content()))
                .count();
    }

    /** r1 and r2 have the snapshot at 4, and r3 has lost its disk. */
    private void wipeR3() {
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(AT_4));
        leader.streamUnknown(R3).opened(asRecovering(R3), "0/0");
    }

    /** The rebuilt r3 acknowledges the whole log, and holds that snapshot. */
    private void rebuilt(Snapshot own) {
        Report report =
                new Report(
                        List.of(),
                        Optional.of(own),
                        false,
                        Optional.empty(),
                        true,
                        LogRoom.UNLIMITED);
        leader.reported(asRecovering(R3), leader.lastIndex(), report);
    }

    private void votersTakeTheMarkedSnapshot() {
        leader.reported(R1, 9, holding(AT_MARKER)).reported(R2, 9, holding(AT_MARKER));
    }

    @Test
    void aLoneSnapshotWaitsForASecondWitnessHoweverLongThatTakes() {
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(AT_4));
        leader.reported(R1, 8, holding(snapshot("1/6"))).reported(R2, 8, holding(AT_7));
        leader.streamUnknown(R3).opened(asRecovering(R3), "0/0");
        for (int i = 0; i < 100; i++) {
            assertThat(leader.progress(R3).catchUp().orElseThrow().offer()).isEmpty();
            leader.after(100).mismatched(asRecovering(R3), 1);
            leader.acknowledged(R1, leader.lastIndex()).acknowledged(R2, leader.lastIndex());
        }
        // After 0.4 s, and then after pauses of 1, 2 and 4 s.
        assertThat(count(Content.SnapshotMarker.class)).isEqualTo(4);
        votersTakeTheMarkedSnapshot();
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class))
                .extracting(Message.InstallSnapshot::snapshot, Message.InstallSnapshot::confirmed)
                .containsExactly(tuple(AT_MARKER, true));
    }

    @Test
    void aCopyAndItsSourceDoNotOutvoteTheThird() {
        leader.reported(R2, 8, holding(altered(AT_4)));
        leader.reported(R3, 8, holding(copy(altered(AT_4), R2))).reported(R1, 8, holding(AT_4));
        assertThat(leader.sentTo(R1, Message.Quarantine.class)).isEmpty();
        assertThat(leader.actions(LeaderAction.Report.class))
                .singleElement()
                .asString()
                .contains("no quorum agrees", "(a copy of r2)");
    }

    @Test
    void aCopyThatAgreesWithAnotherVoterIsConfirmedAndOutvotesItsSource() {
        leader.reported(R1, 8, holding(AT_4)).reported(R3, 8, holding(copy(AT_4, R2)));
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class))
                .singleElement()
                .matches(Message.InstallSnapshot::confirmed);
        leader.reported(R2, 8, holding(altered(AT_4)));
        assertThat(leader.sentTo(R2, Message.Quarantine.class)).hasSize(1);
    }

    @Test
    void copiesOfOneStateAreConfirmedOnlyWhenAllVotersAgree() {
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(copy(AT_4, R1)));
        assertThat(leader.sentTo(R2, Message.InstallSnapshot.class)).isEmpty();
        leader.reported(R3, 8, holding(copy(AT_4, R1)));
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).hasSize(1);
    }

    @Test
    void theInstalledSnapshotDoesNotReadmitAReplicaButItsOwnDoes() {
        wipeR3();
        rebuilt(AT_4);
        assertThat(count(Content.SnapshotMarker.class)).isEqualTo(1);
        votersTakeTheMarkedSnapshot();
        rebuilt(AT_4);
        assertThat(count(Content.Readmitted.class)).isZero();
        rebuilt(AT_MARKER);
        assertThat(count(Content.Readmitted.class)).isEqualTo(1);
    }

    @Test
    void aRebuiltReplicaThatDiffersIsQuarantinedAndNotReadmitted() {
        wipeR3();
        rebuilt(AT_4);
        votersTakeTheMarkedSnapshot();
        rebuilt(altered(AT_MARKER));
        assertThat(count(Content.Readmitted.class)).isZero();
        assertThat(leader.sentTo(R3, Message.Quarantine.class))
                .extracting(Message.Quarantine::of)
                .containsExactly(Optional.of(asRecovering(R3).incarnation()));
    }

    @Test
    void aSnapshotThatWasComputedAtTheOriginNeedsWitnessesLikeAnyOther() {
        leader.recoveredFrom("1/4").reported(R2, 8, holding(copy(altered(AT_4), R1)));
        assertThat(leader.sentTo(R2, Message.InstallSnapshot.class)).isEmpty();
    }

    @Test
    void theSnapshotThatAGroupWasRecoveredFromIsConfirmed() {
        LogPosition moved = snapshot("1/2").position().movedTo(AT_4.at());
        Snapshot origin = new Snapshot(moved, AT_4.chain(), AT_4.state(), AT_4.content(), 3, 300);
        leader.recoveredFrom("1/4").reported(R2, 8, holding(copy(origin, R1)));
        assertThat(leader.sentTo(R2, Message.InstallSnapshot.class))
                .singleElement()
                .matches(Message.InstallSnapshot::confirmed);
    }

    @Test
    void aLateDigestOfAQuarantinedReplicaIsNoVerdictOnItsNextIncarnation() {
        leader.reported(R1, 8, holding(AT_7)).reported(R3, 8, holding(altered(AT_7)));
        StreamId stream = leader.progress(R3).stream();
        leader.on(
                new Response.StreamUnknown(
                        asRecovering(R3), leader.state().term(), leader.state().id(), stream));
        leader.reported(R2, 8, holding(AT_7));
        assertThat(leader.sentTo(R3, Message.Quarantine.class)).isEmpty();
    }

    @Test
    void inAStallASourceThatStoresEntriesIsPreferredToANewerSnapshot() {
        LeaderFixture stalled =
                LeaderFixture.serving(SEVEN, ReplicaScene.SNAPSHOTS, List.of(R1, R2));
        stalled.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(AT_4));
        stalled.reported(R1, 8, holding(snapshot("1/6"))).reported(R2, 8, holding(AT_7));
        stalled.opened(asVoter(R3), "0/0").propose(1);
        for (int i = 0; i < 25; i++) {
            stalled.after(100).mismatched(asVoter(R3), 1);
            stalled.acknowledged(R1, stalled.lastIndex()).acknowledged(R2, 8);
        }
        assertThat(stalled.progress(R3).catchUp().orElseThrow().offer().orElseThrow().source())
                .isEqualTo(R1);
    }

    @Test
    void aDigestOfAnotherCodecVersionDoesNotKeepAReplicaOut() {
        wipeR3();
        rebuilt(AT_4);
        votersTakeTheMarkedSnapshot();
        rebuilt(withState(AT_MARKER, new Digest(2, "ee")));
        assertThat(count(Content.Readmitted.class)).isEqualTo(1);
    }
}
