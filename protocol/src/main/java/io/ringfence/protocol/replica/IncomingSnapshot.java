package io.ringfence.protocol.replica;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.log.Snapshot;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A snapshot that is being received. A restart loses this state, but finds the stored chunks again.
 *
 * @param source the replica from which chunks are fetched
 * @param stored all chunks below this number are stored
 * @param ahead the stored chunks above that number
 * @param asked the chunks in flight, and when each was requested
 * @param storing the chunks that arrived, and are being written
 * @param movedAtMillis when a chunk last arrived or was written
 * @param trouble why the source is unusable; reported until the source changes
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
record IncomingSnapshot(
        Snapshot snapshot,
        ReplicaId source,
        Stage stage,
        int stored,
        SortedSet<Integer> ahead,
        SortedMap<Integer, Long> asked,
        SortedSet<Integer> storing,
        long movedAtMillis,
        Optional<String> trouble) {
    enum Stage {
        /** Looking for chunks that are stored already. */
        FINDING,
        /** Fetching and storing chunks. */
        FETCHING,
        /** Verifying the complete snapshot. */
        CHECKING
    }

    static IncomingSnapshot start(Snapshot snapshot, ReplicaId source, long now) {
        return new IncomingSnapshot(
                snapshot,
                source,
                Stage.FINDING,
                0,
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeSet<>(),
                now,
                Optional.empty());
    }

    Resync progress() {
        double part = (stored + ahead.size()) / (double) snapshot.chunks();
        return new Resync(
                snapshot.at(), source, (long) (part * snapshot.bytes()), snapshot.bytes());
    }

    boolean isOf(SnapshotId id) {
        return snapshot.id().equals(id);
    }

    /** Switches to another replica that has the same snapshot. */
    IncomingSnapshot from(ReplicaId other) {
        if (other.equals(source)) return this;
        return IncomingSnapshotBuilder.builder(this)
                .source(other)
                .asked(new TreeMap<>())
                .trouble(Optional.empty())
                .build();
    }

    IncomingSnapshot withTrouble(String why) {
        return IncomingSnapshotBuilder.builder(this).trouble(Optional.of(why)).build();
    }

    /** Records how many chunks, from the first on, are already stored. */
    IncomingSnapshot found(int chunks) {
        return IncomingSnapshotBuilder.builder(this)
                .stage(chunks >= snapshot.chunks() ? Stage.CHECKING : Stage.FETCHING)
                .stored(Math.min(chunks, snapshot.chunks()))
                .build();
    }

    /** The chunks to request next, so that at most {@code inFlightMax} are in flight. */
    List<Integer> wanted(int inFlightMax) {
        List<Integer> wanted = new ArrayList<>();
        if (stage != Stage.FETCHING) return wanted;
        int room = inFlightMax - asked.size() - storing.size();
        for (int chunk = stored; chunk < snapshot.chunks() && wanted.size() < room; chunk++) {
            boolean known =
                    ahead.contains(chunk) || asked.containsKey(chunk) || storing.contains(chunk);
            if (!known) wanted.add(chunk);
        }
        return wanted;
    }

    List<Integer> overdue(long now, long retransmitMillis) {
        List<Integer> overdue = new ArrayList<>();
        asked.forEach(
                (chunk, at) -> {
                    if (now - at >= retransmitMillis) overdue.add(chunk);
                });
        return overdue;
    }

    /** Whether writing a chunk has taken so long that it may have failed permanently. */
    boolean isStuck(long now, long limitMillis) {
        return stage == Stage.FETCHING && !storing.isEmpty() && now - movedAtMillis >= limitMillis;
    }

    IncomingSnapshot asked(List<Integer> chunks, long now) {
        SortedMap<Integer, Long> more = new TreeMap<>(asked);
        for (int chunk : chunks) more.put(chunk, now);
        return with(stage, stored, ahead, more, storing, movedAtMillis);
    }

    IncomingSnapshot fetched(int chunk, long now) {
        SortedMap<Integer, Long> fewer = new TreeMap<>(asked);
        fewer.remove(chunk);
        SortedSet<Integer> more = new TreeSet<>(storing);
        more.add(chunk);
        return with(stage, stored, ahead, fewer, more, now);
    }

    IncomingSnapshot stored(int chunk, long now) {
        SortedSet<Integer> fewer = new TreeSet<>(storing);
        fewer.remove(chunk);
        SortedSet<Integer> more = new TreeSet<>(ahead);
        more.add(chunk);
        int contiguous = stored;
        while (more.remove(contiguous)) contiguous++;
        Stage next = contiguous == snapshot.chunks() ? Stage.CHECKING : stage;
        return with(next, contiguous, more, asked, fewer, now);
    }

    private IncomingSnapshot with(
            Stage stage,
            int stored,
            SortedSet<Integer> ahead,
            SortedMap<Integer, Long> asked,
            SortedSet<Integer> storing,
            long movedAtMillis) {
        return IncomingSnapshotBuilder.builder(this)
                .stage(stage)
                .stored(stored)
                .movedAtMillis(movedAtMillis)
                .ahead(Collections.unmodifiableSortedSet(ahead))
                .asked(Collections.unmodifiableSortedMap(asked))
                .storing(Collections.unmodifiableSortedSet(storing))
                .build();
    }
}
