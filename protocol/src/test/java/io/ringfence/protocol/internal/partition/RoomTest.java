package io.ringfence.protocol.internal.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three partitions on r1, of which the first is large. r2 and r3 are full at 112 MB. */
class RoomTest {
    private static final long MB = 1_000_000;

    private final Map<String, Room.Heap> heaps = new TreeMap<>();
    private Placement table = Tables.of("- - -", "r1", "r1", "r1");

    @BeforeEach
    void report() {
        source(130, 1, 1);
        heaps.put("r2", new Room.Heap(30 * MB, 82 * MB, 0, Map.of()));
        heaps.put("r3", new Room.Heap(40 * MB, 72 * MB, 0, Map.of()));
    }

    /** The states take as much heap as their snapshots, and the rest of the node 10 MB. */
    private void source(long... sizes) {
        Map<Integer, Room.Replica> replicas = new TreeMap<>();
        long live = 10;
        for (long size : sizes) {
            replicas.put(replicas.size(), new Room.Replica(size * MB, true));
            live += size;
        }
        heaps.put("r1", new Room.Heap(live * MB, 500 * MB, 0, replicas));
    }

    private Room room() {
        return new Room(table, heaps);
    }

    @Test
    void aPartitionCountsByItsOwnSize() {
        assertThat(room().fits("r2", 0)).isFalse();
        assertThat(room().fits("r2", 1)).isTrue();
    }

    @Test
    void aStateMayTakeMoreHeapThanItsSnapshot() {
        source(20, 1, 1);
        assertThat(room().fits("r2", 0)).isTrue();

        heaps.put("r1", new Room.Heap(90 * MB, 500 * MB, 0, heaps.get("r1").replicas()));
        assertThat(room().fits("r2", 0)).isFalse();
    }

    @Test
    void buffersAndGrowthNeedRoomToo() {
        source(60, 1, 1);

        assertThat(room().fits("r2", 0)).isFalse();
    }

    @Test
    void aPartitionWithoutAReportDoesNotMove() {
        heaps.remove("r1");

        assertThat(room().fits("r2", 1)).isFalse();
    }

    @Test
    void aReportFromBeforeTheLastMoveDoesNotLetASecondOneIn() {
        source(30, 30, 1);
        assertThat(room().fits("r2", 1)).isTrue();

        table = Tables.of("- - -", "r1 r2", "r1", "r1");
        assertThat(room().fits("r2", 1)).isFalse();
    }

    @Test
    void whatANodeHasNotMeasuredKeepsMovesFromStartingButWithdrawsNone() {
        heaps.put("r2", new Room.Heap(30 * MB, 82 * MB, 90 * MB, Map.of()));

        assertThat(room().fits("r2", 1)).isFalse();
        assertThat(room().overflows("r2")).isFalse();
    }

    @Test
    void aMoveOverflowsWhenItsPartitionOutgrowsTheNode() {
        source(30, 1, 1);
        table = table.after(new PlacementChange.StartMove(0, new Row.Move("r1", "r2")));
        assertThat(room().overflows("r2")).isFalse();

        source(80, 1, 1);
        assertThat(room().overflows("r2")).isTrue();
    }

    @Test
    void whatANodeHasReceivedCountsOnce() {
        source(40, 1, 1);
        table = table.after(new PlacementChange.StartMove(0, new Row.Move("r1", "r2")));
        heaps.put(
                "r2",
                new Room.Heap(80 * MB, 32 * MB, 0, Map.of(0, new Room.Replica(40 * MB, false))));

        assertThat(room().overflows("r2")).isFalse();
    }

    @Test
    void aGrowthThatWaitsNamesTheNodeWithTheMostRoom() {
        Room.Shortage shortage = room().shortage(0).orElseThrow();

        assertThat(shortage.node()).isEqualTo("r2");
        assertThat(shortage.freeBytes()).isEqualTo(82 * MB);
        assertThat(shortage.neededBytes()).isBetween(130 * MB, 200 * MB);
        assertThat(room().shortage(1)).isEmpty();
    }
}
