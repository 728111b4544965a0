package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.log;
import static io.ringfence.protocol.Replicas.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.ReplicaScene;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A leader compacts its log behind snapshots, and offers them to lagging replicas. */
class LeaderSnapshotsTest {
    private static final String SEVEN = "1/1 1/2 1/3 1/4 1/5 1/6 1/7";
    private static final Snapshot AT_4 = snapshot("1/4");

    private static Report holding(Snapshot snapshot) {
        return new Report(List.of(), Optional.of(snapshot));
    }

    /** Serving at r1, with a tail of two entries; r1 and r2 have reported the snapshot at 4. */
    private static LeaderFixture cut() {
        LeaderFixture leader = serving(ReplicaScene.SNAPSHOTS);
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(AT_4));
        assertThat(leader.replication().log().base()).isEqualTo(id("1/2"));
        return leader;
    }

    /** The log was compacted while r3 was down. */
    private static LeaderFixture serving(SnapshotSettings settings) {
        return LeaderFixture.serving(SEVEN, settings, List.of(R1, R2));
    }

    /** r3 came back with that last entry. */
    private static LeaderFixture back(LeaderFixture leader, String last) {
        return leader.opened(asVoter(R3), last);
    }

    private static Response.SnapshotProgress progress(
            LeaderFixture leader, Snapshot of, int stored, String trouble) {
        ReplicaId source =
                leader.progress(R3)
                        .catchUp()
                        .flatMap(SnapshotCatchUp::offer)
                        .map(SnapshotCatchUp.Offer::source)
                        .orElse(R2);
        return progress(leader, of, source, stored, trouble);
    }

    private static Response.SnapshotProgress progress(
            LeaderFixture leader, Snapshot of, ReplicaId source, int stored, String trouble) {
        return new Response.SnapshotProgress(
                asVoter(R3),
                leader.state().term(),
                leader.state().id(),
                leader.progress(R3).stream(),
                of.id(),
                source,
                stored,
                Optional.ofNullable(trouble));
    }

    private static Message.InstallSnapshot offered(LeaderFixture leader) {
        List<Message.InstallSnapshot> offers = leader.sentTo(R3, Message.InstallSnapshot.class);
        assertThat(offers).hasSize(1);
        return offers.get(0);
    }

    @Test
    void oneReplicasReportDoesNotCompactTheLog() {
        LeaderFixture leader = LeaderFixture.serving(SEVEN, ReplicaScene.SNAPSHOTS);
        leader.reported(R1, 8, holding(AT_4));
        assertThat(leader.replication().log().base()).isEqualTo(EntryId.ZERO);
        leader.reported(R2, 8, holding(AT_4));
        assertThat(leader.replication().log().base()).isEqualTo(id("1/2"));
    }

    @Test
    void aSnapshotThatAQuorumContradictsDoesNotCompactTheLog() {
        LeaderFixture leader = LeaderFixture.serving(SEVEN, ReplicaScene.SNAPSHOTS);
        Snapshot other =
                new Snapshot(
                        AT_4.position(), AT_4.chain(), new Digest("ee"), new Digest("ff"), 3, 300);
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(other));
        assertThat(leader.replication().log().base()).isEqualTo(EntryId.ZERO);
    }

    @Test
    @DisplayName("N5 A replica whose log reaches the leader's base is sent entries")
    void aReplicaThatReachesTheBaseIsSentEntries() {
        LeaderFixture leader = back(cut(), "1/2");
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).isEmpty();
        Message.Append sent = leader.sentTo(R3, Message.Append.class).get(0);
        assertThat(sent.previous()).isEqualTo(id("1/2"));
        assertThat(sent.entries().get(0).id()).isEqualTo(id("1/3"));
    }

    @Test
    @DisplayName(
            "N5 A replica whose log ends before the base is offered a remote replica's snapshot")
    void aReplicaBehindTheBaseIsOfferedTheSnapshot() {
        LeaderFixture leader = back(cut(), "1/1");
        assertThat(offered(leader).snapshot()).isEqualTo(AT_4);
        assertThat(offered(leader).source()).isEqualTo(R2);
        assertThat(leader.sentTo(R3, Message.Append.class))
                .allMatch(append -> append.entries().isEmpty());
    }

    @Test
    void aHintRevealsThatAConflictingReplicaIsBehindTheBase() {
        LeaderFixture leader = back(cut(), "1/9");
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).isEmpty();
        leader.mismatched(asVoter(R3), 2);
        assertThat(offered(leader).snapshot()).isEqualTo(AT_4);
    }

    @Test
    void aHintJustAfterTheBaseIsFollowed() {
        LeaderFixture leader = back(cut(), "1/9");
        leader.mismatched(asVoter(R3), 3);
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).isEmpty();
        assertThat(leader.progress(R3).catchUp()).isEmpty();
    }

    @Test
    void aLateHintFromAReplicaThatHasMatchedCausesNoSnapshot() {
        LeaderFixture leader = cut().mismatched(asVoter(R3), 1);
        assertThat(leader.progress(R3).catchUp()).isEmpty();
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).isEmpty();
    }

    @Test
    void replicationResumesAfterTheSnapshotWhereverTheLogEnded() {
        LeaderFixture leader = back(cut(), "3/9").mismatched(asVoter(R3), 1);
        leader.acknowledged(R3, 4);
        assertThat(leader.sentTo(R3, Message.Append.class).get(0).previous()).isEqualTo(id("1/4"));
    }

    @Test
    void replicationResumesOnceTheSnapshotIsInstalled() {
        LeaderFixture leader = back(cut(), "0/0");
        leader.acknowledged(R3, 4);
        assertThat(leader.progress(R3).catchUp()).isEmpty();
        Message.Append sent = leader.sentTo(R3, Message.Append.class).get(0);
        assertThat(sent.previous()).isEqualTo(id("1/4"));
    }

    @Test
    void anOfferIsResentUntilItIsTaken() {
        LeaderFixture leader = back(cut(), "0/0");
        leader.after(299);
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).isEmpty();
        leader.after(1);
        assertThat(offered(leader).source()).isEqualTo(R2);
    }

    @Test
    @DisplayName("N9 A source that is of no use is replaced by another, and then tried again")
    void aUselessSourceIsReplaced() {
        LeaderFixture leader = back(cut(), "0/0");
        leader.on(progress(leader, AT_4, 0, "chunk 1 is torn"));
        assertThat(offered(leader).source()).isEqualTo(R1);
        assertThat(leader.actions(LeaderAction.Report.class)).hasSize(1);
        leader.on(progress(leader, AT_4, 0, "that one too"));
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).isEmpty();
        leader.after(299);
        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class)).isEmpty();
        leader.after(1);
        assertThat(offered(leader).source()).isEqualTo(R2);
    }

    @Test
    void onlyAStalledSourceIsReplaced() {
        LeaderFixture leader = back(cut(), "0/0");
        for (int i = 1; i <= 19; i++) keepAlive(leader.after(100));
        assertThat(leader.progress(R3).catchUp().orElseThrow().offer().orElseThrow().source())
                .isEqualTo(R2);
        leader.on(progress(leader, AT_4, 1, null));
        for (int i = 1; i <= 19; i++) keepAlive(leader.after(100));
        assertThat(leader.progress(R3).catchUp().orElseThrow().offer().orElseThrow().source())
                .isEqualTo(R2);
        leader.after(100);
        assertThat(offered(leader).source()).isEqualTo(R1);
    }

    @Test
    void aReportAboutAReplacedSourceIsIgnored() {
        LeaderFixture leader = back(cut(), "0/0");
        leader.on(progress(leader, AT_4, R2, 0, "chunk 1 is torn"));
        leader.on(progress(leader, AT_4, R2, 0, "chunk 1 is torn"));
        assertThat(leader.actions()).isEmpty();
        assertThat(leader.progress(R3).catchUp().orElseThrow().offer().orElseThrow().source())
                .isEqualTo(R1);
    }

    @Test
    void anotherSourceOfTheSameSnapshotIsPreferredToANewerOne() {
        LeaderFixture leader = back(cut(), "0/0");
        Snapshot at7 = snapshot("1/7");
        leader.reported(R2, 8, holding(at7));
        leader.on(progress(leader, AT_4, 1, "it is gone"));
        assertThat(offered(leader).snapshot()).isEqualTo(AT_4);
        assertThat(offered(leader).source()).isEqualTo(R1);
    }

    @Test
    void aReplicaThatVerifiesItsChunksDoesNotTimeOut() {
        LeaderFixture leader = back(cut(), "0/0");
        for (int i = 1; i <= 50; i++) {
            keepAlive(leader.after(100));
            leader.on(progress(leader, AT_4, 3, null));
        }
        assertThat(leader.progress(R3).catchUp().orElseThrow().offer().orElseThrow().source())
                .isEqualTo(R2);
    }

    private static void keepAlive(LeaderFixture leader) {
        leader.acknowledged(R1, 8).acknowledged(R2, 8);
        leader.on(progress(leader, AT_4, 0, null));
    }

    @Test
    @DisplayName("N8 During a transfer the log after the snapshot is retained, up to a limit")
    void theLogAfterAnOfferedSnapshotIsRetained() {
        SnapshotSettings holding = new SnapshotSettings(4, 0, 2, 0, 10_000, 100_000, 2, 300);
        LeaderFixture leader = serving(holding);
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(AT_4));
        back(leader, "0/0");
        Snapshot at7 = snapshot("1/7");
        leader.reported(R1, 8, holding(at7)).reported(R2, 8, holding(at7));
        assertThat(leader.replication().log().base()).isEqualTo(id("1/4"));
        leader.acknowledged(R3, 4).acknowledged(R3, 8).reported(R3, 8, holding(at7));
        assertThat(leader.replication().log().base()).isEqualTo(id("1/7"));
    }

    @Test
    @DisplayName("N8 Beyond that limit the log is compacted, and a newer snapshot is offered")
    void beyondItsLimitTheLogIsCompacted() {
        SnapshotSettings tight = new SnapshotSettings(4, 0, 2, 2, 10_000, 0, 2, 300);
        LeaderFixture leader = serving(tight);
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 8, holding(AT_4));
        back(leader, "0/0");
        Snapshot at7 = snapshot("1/7");
        leader.reported(R1, 8, holding(at7)).reported(R2, 8, holding(at7));
        assertThat(leader.replication().log().base()).isEqualTo(id("1/5"));
        leader.after(1);
        assertThat(offered(leader).snapshot()).isEqualTo(at7);
        assertThat(offered(leader).source()).as("r2 has sent no chunk").isEqualTo(R1);
    }

    @Test
    void theLogIsNotCompactedPastTheLocalReplicasSnapshot() {
        LeaderFixture leader = LeaderFixture.serving(SEVEN, ReplicaScene.SNAPSHOTS);
        Snapshot at7 = snapshot("1/7");
        leader.reported(R2, 8, holding(at7)).reported(R3, 8, holding(at7));
        assertThat(leader.replication().log().base()).isEqualTo(EntryId.ZERO);
        leader.reported(R1, 8, holding(AT_4));
        assertThat(leader.replication().log().base()).isEqualTo(id("1/4"));
    }

    @Test
    void aSourceThatDiesIsReplacedAfterOneCheckQuorumInterval() {
        LeaderFixture leader = back(cut(), "0/0");
        for (int i = 1; i <= 9; i++) fetchesWithoutR2(leader.after(100), 0);
        assertThat(offered(leader.after(100)).source()).isEqualTo(R1);
    }

    @Test
    void aSourceThatWasAlreadySilentIsReplacedSooner() {
        LeaderFixture leader = cut();
        for (int i = 1; i <= 9; i++) leader.after(100).acknowledged(R1, 8).acknowledged(R3, 8);
        assertThat(offered(back(leader, "0/0")).source()).isEqualTo(R2);
        for (int i = 1; i <= 4; i++) fetchesWithoutR2(leader.after(100), 0);
        assertThat(offered(leader.after(100)).source()).isEqualTo(R1);
    }

    @Test
    void aLeaderThatCommitsNothingSaysSoAndStepsDown() {
        LeaderFixture leader = back(cut(), "0/0").propose(1);
        for (int i = 1; i <= 29; i++) fetchesWithoutR2(leader.after(100).acknowledged(R1, 9), 0);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(leader.after(100).reason())
                .isEqualTo(
                        "committed nothing for 3000 ms: r2 does not respond, r3 is fetching a"
                                + " snapshot from r1");
        assertThat(leader.actions(LeaderAction.Abandon.class)).hasSize(1);
    }

    @Test
    void anIdleLeaderHasNotStalled() {
        LeaderFixture leader = back(cut(), "0/0");
        for (int i = 1; i <= 50; i++) fetchesWithoutR2(leader.after(100), 0);
        assertThat(leader.propose(1).after(100).phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    void aLeaderThatDoesNotServeYetWaitsOnlyWhileTheTransferAdvances() {
        LeaderFixture leader = begunBehind();
        leader.opened(asVoter(R1), "1/7").opened(asVoter(R2), "1/7");
        leader.reported(R1, 8, holding(AT_4)).reported(R2, 7, holding(AT_4));
        back(leader, "0/0");
        for (int i = 1; i <= 60; i++) fetchesWithoutR2(leader.after(100), AT_4.chunks());
        for (int i = 1; i <= 49; i++) fetchesWithoutR2(leader.after(100), 0);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(leader.after(100).reason()).startsWith("committed nothing for 5000 ms");
    }

    @Test
    void aLeaderWhoseReplicaGetsNoSnapshotHandsOverAlthoughItsMarkersCommit() {
        LeaderFixture leader = begunBehind();
        leader.opened(asVoter(R1), "0/0").opened(asVoter(R2), "1/7").opened(asVoter(R3), "1/7");
        for (int i = 1; i <= 49; i++) {
            leader.after(100).acknowledged(R1, 0);
            leader.acknowledged(R2, leader.lastIndex()).acknowledged(R3, leader.lastIndex());
        }
        assertThat(leader.commitIndex()).isGreaterThan(8);
        assertThat(leader.after(100).actions(LeaderAction.HandOver.class))
                .singleElement()
                .asString()
                .contains("r1 needs a snapshot, and none can be offered");
    }

    private static void fetchesWithoutR2(LeaderFixture leader, int stored) {
        leader.acknowledged(R1, 8).on(progress(leader, AT_4, stored, null));
    }

    @Test
    void entriesThatTheLocalReplicaLacksAreNotCompacted() {
        LeaderFixture leader = LeaderFixture.serving(SEVEN, ReplicaScene.SNAPSHOTS);
        leader.streamUnknown(R1).opened(asVoter(R1), "0/0");
        leader.reported(R2, 8, holding(AT_4)).reported(R3, 8, holding(AT_4));
        assertThat(leader.replication().log().base()).isEqualTo(EntryId.ZERO);
    }

    @Test
    @DisplayName("Design §7: a snapshot is not offered while a voter could still contradict it")
    void aSnapshotWaitsForVotersThatCouldContradictIt() {
        LeaderFixture leader = begunBehind();
        leader.opened(asVoter(R2), "1/7").opened(asVoter(R1), "0/0");
        assertThat(leader.sentTo(R1, Message.InstallSnapshot.class)).isEmpty();
        leader.opened(asVoter(R3), "1/7").after(300);
        assertThat(leader.sentTo(R1, Message.InstallSnapshot.class)).isEmpty();
        leader.reported(R3, 7, holding(AT_4));
        assertThat(leader.sentTo(R1, Message.InstallSnapshot.class)).hasSize(1);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
    }

    @Test
    @DisplayName("Design §7: lagging and unresponsive voters are not waited for")
    void aSnapshotDoesNotWaitForALaggingVoter() {
        LeaderFixture leader = begunBehind();
        leader.opened(asVoter(R2), "1/7").opened(asVoter(R1), "0/0").opened(asVoter(R3), "1/2");
        leader.after(300);
        assertThat(leader.sentTo(R1, Message.InstallSnapshot.class)).hasSize(1);
        LeaderFixture other = begunBehind();
        other.opened(asVoter(R2), "1/7").opened(asVoter(R1), "0/0");
        other.after(900).acknowledged(R1, 0).acknowledged(R2, 7).after(300);
        assertThat(other.sentTo(R1, Message.InstallSnapshot.class)).hasSize(1);
    }

    @Test
    @DisplayName("V20 A voter that never responded is waited for only one retransmission interval")
    void aSnapshotWaitsOnlyBrieflyForAVoterThatNeverResponded() {
        LeaderFixture leader = begunBehind();
        leader.opened(asVoter(R2), "1/7").opened(asVoter(R1), "0/0");
        leader.after(299);
        assertThat(leader.progress(R1).catchUp().orElseThrow().offer()).isEmpty();
        leader.after(1);
        assertThat(leader.sentTo(R1, Message.InstallSnapshot.class)).hasSize(1);
    }

    @Test
    @DisplayName(
            "V20 A voter that has left the cluster is not waited for, whenever that is reported")
    void aSnapshotDoesNotWaitForAVoterThatLeft() {
        MembershipMessage left =
                new MembershipMessage.ReplicasPresent(new TreeSet<>(List.of(R1, R2)));
        LeaderFixture leader = begunBehind().on(left);
        leader.opened(asVoter(R2), "1/7").opened(asVoter(R1), "0/0");
        assertThat(leader.sentTo(R1, Message.InstallSnapshot.class)).hasSize(1);
        LeaderFixture late = begunBehind();
        late.opened(asVoter(R2), "1/7").opened(asVoter(R1), "0/0");
        assertThat(late.sentTo(R1, Message.InstallSnapshot.class)).isEmpty();
        assertThat(late.on(left).sentTo(R1, Message.InstallSnapshot.class)).hasSize(1);
    }

    @Test
    @DisplayName("Design §7: the wait for a voter's digest is bounded")
    void theWaitForADigestIsBounded() {
        LeaderFixture leader = begunBehind();
        leader.opened(asVoter(R2), "1/7").opened(asVoter(R1), "0/0").opened(asVoter(R3), "1/7");
        for (int i = 1; i <= 20; i++) {
            assertThat(leader.progress(R1).catchUp().orElseThrow().offer()).isEmpty();
            leader.acknowledged(R1, 0).acknowledged(R2, 7).acknowledged(R3, 7).after(100);
        }
        leader.acknowledged(R1, 0).acknowledged(R2, 7).acknowledged(R3, 7).after(100);
        assertThat(leader.sentTo(R1, Message.InstallSnapshot.class)).hasSize(1);
    }

    /** A leader that has adopted the log of r2, which starts after its snapshot at 1/4. */
    private static LeaderFixture begunBehind() {
        LeaderFixture leader = LeaderFixture.campaigning(ReplicaScene.SNAPSHOTS);
        leader.on(leader.granted(asVoter(R1), "0/0"));
        leader.on(
                new Response.Granted(
                        asVoter(R2),
                        leader.state().term(),
                        leader.state().id(),
                        id("1/7"),
                        Optional.of(AT_4),
                        Index.of(6),
                        Optional.of(FOUNDING),
                        Optional.empty(),
                        Optional.empty()));
        leader.on(
                new Response.FetchMismatch(
                        asVoter(R2),
                        leader.state().term(),
                        leader.state().id(),
                        EntryId.ZERO,
                        Index.of(5),
                        AT_4.position()));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.RECOVERING);
        leader.fetched(R2, "1/4", "1/5 1/6 1/7");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        return leader;
    }

    @Test
    @DisplayName("V20 A log that begins with a snapshot is adopted from there")
    void aLogThatBeginsWithASnapshotIsAdopted() {
        LeaderFixture leader = begunBehind();
        Log adopted =
                log("1/1 1/2 1/3 1/4").compactUpTo(Index.of(4)).append(entries("1/5 1/6 1/7"));
        assertThat(leader.replication().log().truncateAfter(Index.of(7))).isEqualTo(adopted);
        assertThat(leader.commitIndex()).isEqualTo(6);
    }

    @Test
    @DisplayName(
            "V20 It serves once its local replica has the snapshot and the fence, not when a quorum"
                    + " has it")
    void aLeaderServesOnceItsLocalReplicaHasTheSnapshot() {
        LeaderFixture leader = begunBehind();
        leader.opened(asVoter(R1), "0/0").opened(asVoter(R2), "1/7").opened(asVoter(R3), "1/7");
        leader.acknowledged(R2, 8).acknowledged(R3, 8);
        assertThat(leader.commitIndex()).isEqualTo(8);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        leader.acknowledged(R1, 4);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        leader.acknowledged(R1, 8);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
    }
}
