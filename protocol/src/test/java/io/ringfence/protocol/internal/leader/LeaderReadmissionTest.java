package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asReadmitted;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How a leader rebuilds a recovering replica, and from when on it counts (V13, V15, V16). */
class LeaderReadmissionTest {
    /** Serving epoch 5, commit index 2, when r3 comes back wiped. */
    private final LeaderFixture leader = LeaderFixture.serving("1/1");

    private LeaderFixture wiped(ReplicaId replica) {
        return leader.streamUnknown(replica).opened(asRecovering(replica), "0/0");
    }

    private long readmissions() {
        return leader.replication().log().range(Index.of(1), Index.of(leader.lastIndex())).stream()
                .filter(e -> e.content() instanceof Content.Readmitted)
                .count();
    }

    @Test
    void aRecoveringReplicaIsSentTheLogFromItsStart() {
        wiped(R3);
        Message.Append append = leader.sentTo(R3, Message.Append.class).get(0);
        assertThat(append.previous()).isEqualTo(EntryId.ZERO);
        assertThat(append.entries().get(0).id()).isEqualTo(id("1/1"));
        assertThat(leader.lastIndex()).isEqualTo(2);
    }

    @Test
    void aLaggingReplicaIsNotReadmitted() {
        wiped(R3).acknowledged(asRecovering(R3), 1, Round.ZERO);
        assertThat(readmissions()).isZero();
    }

    @Test
    void aReplicaThatCaughtUpIsReadmittedByAnEntrySentToAll() {
        wiped(R3).acknowledged(asRecovering(R3), 2, Round.ZERO);
        assertThat(leader.replication().log().lastId()).isEqualTo(id("5/3"));
        assertThat(leader.replication().log().entry(Index.of(3)).content())
                .isEqualTo(new Content.Readmitted(R3, secondIncarnation(R3)));
        for (ReplicaId to : Replicas.ROSTER.voters()) {
            assertThat(leader.sentTo(to, Message.Append.class)).hasSize(1);
        }
    }

    @Test
    void aReplicaThatHasNotReadItsDiskIsNotReadmitted() {
        Report unread = new Report(List.of(), Optional.empty(), true);
        wiped(R3).reported(asRecovering(R3), 2, unread);
        assertThat(readmissions()).isZero();
        leader.reported(asRecovering(R3), 2, Report.NONE);
        assertThat(readmissions()).isEqualTo(1);
    }

    @Test
    @DisplayName("V15 A recovering replica is readmitted once, however often it answers")
    void aReplicaIsReadmittedOnce() {
        wiped(R3);
        for (int i = 0; i < 5; i++) leader.acknowledged(asRecovering(R3), 2, Round.ZERO);
        leader.acknowledged(asRecovering(R3), 3, Round.ZERO);
        leader.streamUnknown(R3).opened(asRecovering(R3), "5/3");
        leader.acknowledged(R1, 3).acknowledged(R2, 3);
        leader.acknowledged(asRecovering(R3), 3, Round.ZERO);
        assertThat(readmissions()).isEqualTo(1);
    }

    @Test
    @DisplayName("V15 The readmission is committed by a quorum without the recovering replica")
    void theReadmissionIsCommittedWithoutTheRecoveringReplica() {
        wiped(R3).acknowledged(asRecovering(R3), 2, Round.ZERO);
        leader.acknowledged(R1, 3);
        leader.acknowledged(asRecovering(R3), 3, Round.ZERO);
        assertThat(leader.commitIndex()).isEqualTo(2);
        leader.acknowledged(R2, 3);
        assertThat(leader.commitIndex()).isEqualTo(3);
    }

    @Test
    @DisplayName(
            "V15 A readmitted replica counts once it reports as a voter, in its new incarnation")
    void aReadmittedReplicaCountsOnceItIsAVoter() {
        wiped(R3).acknowledged(asRecovering(R3), 2, Round.ZERO);
        leader.acknowledged(R1, 3).acknowledged(R2, 3);
        leader.propose(1).acknowledged(R1, 4);
        leader.acknowledged(asRecovering(R3), 4, Round.ZERO);
        assertThat(leader.commitIndex()).isEqualTo(3);
        leader.acknowledged(asVoter(R3), 4, Round.ZERO);
        assertThat(leader.commitIndex()).isEqualTo(3);
    }

    @Test
    void aReadmittedReplicaConfirmsReadsAndCommits() {
        wiped(R3).acknowledged(asRecovering(R3), 2, Round.ZERO);
        leader.acknowledged(R1, 3).acknowledged(R2, 3);
        leader.acknowledged(asReadmitted(R3), 3, Round.ZERO);
        leader.propose(1).acknowledged(R1, 4).acknowledged(asReadmitted(R3), 4, Round.ZERO);
        assertThat(leader.commitIndex()).isEqualTo(4);
        leader.read(2).confirmed(R1);
        leader.acknowledged(asReadmitted(R3), 4, leader.state().reads().round());
        assertThat(leader.actions(LeaderAction.AllowRead.class)).hasSize(1);
    }

    @Test
    @DisplayName("V16 A replica that is wiped again is readmitted again, as a new incarnation")
    void aReplicaWipedAgainIsReadmittedAgain() {
        wiped(R3).acknowledged(asRecovering(R3), 2, Round.ZERO);
        leader.acknowledged(R1, 3).acknowledged(R2, 3);
        Standing third = new Standing(R3, Incarnation.first("r3i3"), Standing.Kind.RECOVERING);
        leader.streamUnknown(R3).opened(third, "0/0").acknowledged(third, 3, Round.ZERO);
        assertThat(readmissions()).isEqualTo(2);
        assertThat(
                        leader.replication()
                                .log()
                                .memberHistory()
                                .voter(leader.replication().founding(), R3))
                .contains(Incarnation.first("r3i3"));
    }

    @Test
    void noReplicaIsReadmittedWhileFencing() {
        LeaderFixture fencing = LeaderFixture.fencing("1/1");
        fencing.opened(asRecovering(R3), "0/0").acknowledged(asRecovering(R3), 2, Round.ZERO);
        assertThat(fencing.lastIndex()).isEqualTo(2);
        fencing.opened(asVoter(R1), "1/1").opened(asVoter(R2), "1/1");
        fencing.acknowledged(R1, 2).acknowledged(R2, 2);
        fencing.acknowledged(asRecovering(R3), 2, Round.ZERO);
        assertThat(fencing.lastIndex()).isEqualTo(3);
    }

    @Test
    void aReadmissionIsNotHeldUpByTheLimitOnRequests() {
        for (long i = 3; i <= 14; i++) leader.propose(i);
        wiped(R3).acknowledged(asRecovering(R3), 14, Round.ZERO);
        assertThat(readmissions()).isEqualTo(1);
    }

    @Test
    @DisplayName("§13.9 A replica that lost its log under an open stream gets a new stream")
    void aReplicaThatLostItsLogUnderAnOpenStreamGetsANewStream() {
        // r3 was wiped, and a late copy of the handshake opened the stream to its next incarnation.
        StreamId stream = leader.progress(R3).stream();
        leader.mismatched(asRecovering(R3), 1);
        assertThat(readmissions()).isZero();
        assertThat(leader.progress(R3).stream()).isGreaterThan(stream);
        assertThat(leader.sentTo(R3, Message.OpenStream.class)).hasSize(1);
        leader.opened(asRecovering(R3), "0/0");
        assertThat(leader.sentTo(R3, Message.Append.class).get(0).previous())
                .isEqualTo(EntryId.ZERO);
    }

    @Test
    @DisplayName("V16 The match index of an earlier incarnation does not count for the next")
    void theMatchIndexOfAnEarlierIncarnationIsNotInherited() {
        leader.acknowledged(asRecovering(R3), 0, Round.ZERO);
        assertThat(readmissions()).isZero();
        assertThat(leader.progress(R3).match()).isEqualTo(Index.ZERO);
    }
}
