package io.ringfence.internal.replica.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Disk;
import io.ringfence.ReplayRecorder;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.RecordChunker;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Journals and snapshots of the build e596c5c9 give the digests that it recorded. They contain
 * leases, keys and sessions that expire, timers, and outboxes. {@link ReplayRecorder} wrote them.
 */
class ReleasedReplayTest {
    private static final Path DATA = Path.of("src/test/resources/released");
    private static final RingfenceSerializer SERIALIZER = new RingfenceSerializer();
    private static final int BYTES_MAX = 64 * 1_024;

    private final ChunkStore chunks = MemoryChunks.store(Disk.empty().name());
    private final List<Snapshot> snapshots = new ArrayList<>();
    private ReplicaState replica = ReplicaState.blank(ReplicaId.of("r1"));

    @ParameterizedTest(name = "data format {0}")
    @ValueSource(ints = {0, 1, 2})
    void aReplayFromTheStartAndFromEachSnapshotGivesTheRecordedDigests(int format)
            throws IOException {
        read(DATA.resolve("format-" + format + ".txt.gz"));
        assertThat(replica.log().format()).isEqualTo(format);
        assertThat(replica.log().steadyMillis()).isEqualTo(replica.log().stampMillis());
        assertThat(snapshots).hasSize(3);
        replayAll(Groups.machine(ReplayRecorder.GROUPS.get(format)));
    }

    private <S, C, R> void replayAll(StateMachine<S, C, R> stateMachine) {
        Machine<S, C, R> empty = Machines.of(stateMachine, BYTES_MAX);
        replay(empty.reset(), snapshots);
        for (int i = 0; i < snapshots.size(); i++) {
            Snapshot from = snapshots.get(i);
            StateStorage.Image<S> image = empty.reader(from).apply(chunks);
            replay(empty.at(image, from), snapshots.subList(i, snapshots.size()));
        }
    }

    private void replay(Machine<?, ?, ?> machine, List<Snapshot> expected) {
        for (Snapshot each : expected) {
            for (Entry entry :
                    replica.log().range(machine.applied().index().next(), each.index())) {
                machine.apply(entry);
            }
            assertThat(replica.log().position(each.index())).isEqualTo(each.position());
            assertThat(machine.chain()).isEqualTo(each.chain());
            ChunkedSnapshot recorded = ChunkNames.of(each.id());
            RecordChunker chunker =
                    new RecordChunker(machine.content().records(SnapshotWork.NONE), BYTES_MAX);
            assertThat(chunker.next().size()).isLessThan(BYTES_MAX);
            assertThat(chunker.snapshot(each.at()).digest()).isEqualTo(recorded.digest());
        }
    }

    private void read(Path file) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            new String(in.readAllBytes(), UTF_8).lines().forEach(this::read);
        }
    }

    private void read(String line) {
        int space = line.indexOf(' ');
        String kind = line.substring(0, space);
        byte[] bytes = HexFormat.of().parseHex(line.substring(space + 1));
        if (kind.equals(ReplayRecorder.SNAPSHOT)) store(replica.snapshot().orElseThrow(), bytes);
        else replica = replica.replay((Event) SERIALIZER.fromBinary(bytes, kind));
    }

    private void store(Snapshot snapshot, byte[] bytes) {
        snapshots.add(snapshot);
        ChunkedSnapshot chunked = ChunkNames.of(snapshot.id());
        for (int i = 0; i < chunked.chunks(); i++) {
            int from = i * chunked.chunkBytes();
            Payload chunk = Payload.wrap(Arrays.copyOfRange(bytes, from, from + chunked.sizeOf(i)));
            chunks.write(chunked, i, chunk).toCompletableFuture().join();
        }
    }
}
