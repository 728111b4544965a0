package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.SnapshotId;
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
 * @param stored the chunks that are stored
 * @param known chunks from this number on wait until the head that lists their segments is stored
 * @param fetched how many chunks were fetched and stored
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
        ChunkRanges stored,
        int known,
        int fetched,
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
                ChunkRanges.NONE,
                snapshot.chunks(),
                0,
                new TreeMap<>(),
                new TreeSet<>(),
                now,
                Optional.empty());
    }

    Resync progress() {
        double part = stored.size() / (double) snapshot.chunks();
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

    /** How many of the stored chunks were there already. */
    int foundChunks() {
        return Math.max(0, stored.size() - fetched);
    }

    /**
     * Records what the store has. A store that received the whole head and cannot list its segments
     * has a damaged head, which the check reports.
     */
    IncomingSnapshot found(ChunkRanges chunks, int knownNow) {
        int end = Math.min(knownNow, snapshot.chunks());
        boolean damaged = end < snapshot.chunks() && stored.nextMissing(0) >= end;
        boolean fetches = !damaged && chunks.nextMissing(0) < end;
        return IncomingSnapshotBuilder.builder(this)
                .stage(fetches ? Stage.FETCHING : Stage.CHECKING)
                .stored(chunks)
                .known(end)
                .build();
    }

    /** Gives up the chunks in flight. The progress stays until the store has answered. */
    IncomingSnapshot findingAgain(long now) {
        return with(new TreeMap<>(), new TreeSet<>(), now).stage(Stage.FINDING).build();
    }

    /** The chunks to request next, so that at most {@code inFlightMax} are in flight. */
    List<Integer> wanted(int inFlightMax) {
        List<Integer> wanted = new ArrayList<>();
        if (stage != Stage.FETCHING) return wanted;
        int room = inFlightMax - asked.size() - storing.size();
        int chunk = stored.nextMissing(0);
        while (chunk < known && wanted.size() < room) {
            if (!asked.containsKey(chunk) && !storing.contains(chunk)) wanted.add(chunk);
            chunk = stored.nextMissing(chunk + 1);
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
        return with(more, storing, movedAtMillis).build();
    }

    IncomingSnapshot fetched(int chunk, long now) {
        SortedMap<Integer, Long> fewer = new TreeMap<>(asked);
        fewer.remove(chunk);
        SortedSet<Integer> more = new TreeSet<>(storing);
        more.add(chunk);
        return with(fewer, more, now).build();
    }

    IncomingSnapshot stored(int chunk, long now) {
        SortedSet<Integer> fewer = new TreeSet<>(storing);
        fewer.remove(chunk);
        ChunkRanges more = stored.plus(chunk, 1);
        Stage afterKnown = known < snapshot.chunks() ? Stage.FINDING : Stage.CHECKING;
        return with(asked, fewer, now)
                .stage(more.nextMissing(0) < known ? stage : afterKnown)
                .stored(more)
                .fetched(fetched + 1)
                .build();
    }

    private IncomingSnapshotBuilder with(
            SortedMap<Integer, Long> asked, SortedSet<Integer> storing, long movedAtMillis) {
        return IncomingSnapshotBuilder.builder(this)
                .movedAtMillis(movedAtMillis)
                .asked(Collections.unmodifiableSortedMap(asked))
                .storing(Collections.unmodifiableSortedSet(storing));
    }
}
