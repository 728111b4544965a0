package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeapReportsTest {
    private final ActorTestKit kit =
            ActorTestKit.create(
                    RingfenceConfig.load(
                            ConfigFactory.parseString(
                                    "ringfence.replica = r1, akka.actor.provider = local")));
    private final NodeHeap heap = NodeHeap.of(kit.system());
    private final HeapReports reports =
            new HeapReports(
                    heap, new ReplicaDisk(NodeDisk.of(kit.system()), "g", Optional.empty()));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    /** What r1 adds to its acknowledgement. */
    private HeapReading told(String leader, Optional<Snapshot> restoring) {
        Response acknowledged =
                new Response.Appended(
                        new Standing(
                                ReplicaId.of("r1"), Incarnation.first("i"), Standing.Kind.VOTER),
                        Term.of(1),
                        new LeaderId(ReplicaId.of(leader), "a"),
                        StreamId.NONE.next(),
                        Index.of(1),
                        Round.ZERO,
                        Report.NONE);
        return ((Response.Appended) reports.addTo(acknowledged, restoring)).heap();
    }

    private static Optional<Snapshot> snapshot(long bytes) {
        LogPosition at = new LogPosition(EntryId.of(1, 1), 1, 1, List.of());
        return Optional.of(new Snapshot(at, Digest.NONE, Digest.NONE, new Digest("00"), 1, bytes));
    }

    @Test
    void aNodeSendsFiguresAboveAMarkAndMakesItsOwnLeaderWaitForALargeState() {
        heap.assumePercent(40);
        Optional<Snapshot> large = snapshot(heap.reading().maxBytes() / 10);
        assertThat(told("r1", Optional.empty())).isEqualTo(HeapReading.ROOM);
        assertThat(told("r1", snapshot(1_000))).isEqualTo(HeapReading.ROOM);
        assertThat(told("r1", large).measuring()).isTrue();
        assertThat(told("r2", large)).isEqualTo(HeapReading.ROOM);

        heap.assumePercent(75);
        assertThat(told("r2", Optional.empty()).level()).isEqualTo(HeapLevel.FULL);
        assertThat(told("r2", Optional.empty()).percent()).isEqualTo(75);
    }
}
