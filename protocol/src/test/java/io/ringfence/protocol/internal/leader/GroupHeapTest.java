package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.MembershipMessage.ChangeMembers;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupHeapTest {
    private final LeaderFixture leader = LeaderFixture.serving("1/1");

    private String fullest() {
        GroupHeap heap = GroupHeap.of(leader.state());
        return heap.replica() + " " + heap.level();
    }

    @Test
    void theMemberWithTheLeastRoomDecides() {
        assertThat(fullest()).isEqualTo("r1 ROOM");
        leader.heap(R2, HeapLevel.WARNING).heap(R3, HeapLevel.FULL);
        assertThat(fullest()).isEqualTo("r3 FULL");
        assertThat(GroupHeap.ofLeader(leader.state()).level()).isEqualTo(HeapLevel.ROOM);
        leader.heap(R1, HeapLevel.FULL);
        assertThat(fullest()).isEqualTo("r1 FULL");
        leader.heap(R1, HeapLevel.ROOM).acknowledged(R3, leader.lastIndex());
        assertThat(fullest()).isEqualTo("r2 WARNING");
    }

    @Test
    void aSilentMemberCountsForAMinute() {
        leader.heap(R3, HeapLevel.FULL);
        for (long millis = 0; millis < GroupHeap.READING_MILLIS_MAX; millis += 500) {
            assertThat(fullest()).isEqualTo("r3 FULL");
            leader.after(500).confirmed(R1).confirmed(R2);
        }
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(fullest()).isEqualTo("r1 ROOM");
    }

    @Test
    void aRemovedMemberDoesNotCount() {
        leader.heap(R3, HeapLevel.FULL);
        leader.on(new ChangeMembers(1, MemberChange.remove("r3"), Optional.empty()));
        for (int round = 0; round < 4; round++) {
            leader.heap(R1, HeapLevel.ROOM).heap(R2, HeapLevel.ROOM).confirmed(R1).confirmed(R2);
        }
        assertThat(leader.progress(R3).heap().reading().level()).isEqualTo(HeapLevel.FULL);
        assertThat(fullest()).isEqualTo("r1 ROOM");
    }

    @Test
    void aNewLeaderServesOnlyAfterItsNodeHasMeasured() {
        LeaderFixture fresh = LeaderFixture.fencing("1/1");
        fresh.opened(asVoter(R1), "1/1").opened(asVoter(R2), "1/1");
        fresh.heap(R1, HeapReading.ROOM.whileMeasuring()).acknowledged(R2, fresh.lastIndex());
        assertThat(fresh.after(100).phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(fresh.heap(R1, HeapLevel.FULL).phase()).isEqualTo(LeaderPhase.SERVING);
    }
}
