package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The largest entry or snapshot chunk that a replica may have to send. */
class StoredStateTest {
    private static final EntryId AT = EntryId.of(1, 1);

    private static final ReplicaId R1 = ReplicaId.of("r1");

    private static ReplicaState after(Event event) {
        Incarnation life = Incarnation.first("r1i1");
        Founding founding =
                new Founding(new GroupId("g", "n"), Term.of(1), new TreeMap<>(Map.of(R1, life)));
        return ReplicaState.blank(R1)
                .apply(new Event.Started(life))
                .apply(new Event.GroupFounded(founding))
                .apply(event);
    }

    private static ReplicaState after(Content content) {
        List<Entry> entries = List.of(Entry.of(AT, 1, content));
        return after(new Event.EntriesAppended(EntryId.ZERO, entries, Index.ZERO));
    }

    private static Payload bytes(int size) {
        return Payload.wrap(new byte[size]);
    }

    @Test
    void entriesCountByTheirPayloads() {
        Content.Decided decided =
                new Content.Decided(
                        List.of(bytes(10), bytes(20)),
                        bytes(5),
                        Optional.empty(),
                        Optional.empty());
        assertThat(StoredState.largest(after(new Content.Command(bytes(700))))).isEqualTo(700);
        assertThat(StoredState.largest(after(decided))).isEqualTo(35);
        assertThat(StoredState.largest(ReplicaState.blank(R1))).isZero();
    }

    /** A small snapshot is smaller than a chunk may be. */
    @Test
    void snapshotsCountByTheirChunks() {
        assertThat(StoredState.largest(after(installed(1_000_000)))).isEqualTo(262_144);
        assertThat(StoredState.largest(after(installed(1_000)))).isEqualTo(1_000);
    }

    private static Event installed(long bytes) {
        ChunkedSnapshot chunks = new ChunkedSnapshot(AT, "0".repeat(64), bytes, 262_144);
        return new Event.SnapshotInstalled(
                new Snapshot(
                        new LogPosition(AT, 1, 64, List.of()),
                        Digest.NONE,
                        Digest.NONE,
                        ChunkNames.content(chunks),
                        chunks.chunks(),
                        bytes));
    }
}
