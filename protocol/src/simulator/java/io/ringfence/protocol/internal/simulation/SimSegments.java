package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The segments on a simulated disk, which snapshots share (ADR 0009). A snapshot's position
 * determines its segments: the first ones change seldom, and the last one with almost every
 * snapshot.
 */
final class SimSegments {
    /** After how many entries each segment of a snapshot is replaced. */
    private static final int[] LIFETIMES = {512, 128, 48, 16, 4};

    private static final int CHUNKS_EACH = 2;
    static final int CHUNKS = CHUNKS_EACH * LIFETIMES.length;

    /** The declared size, with which one transfer takes several limited logs. */
    static final long BYTES = CHUNKS * 20_000L;

    /** The names of the whole segments. */
    final SortedSet<String> whole = new TreeSet<>();

    /** The intact chunks of the segments that are partly received. */
    private final Set<Payload> received = new HashSet<>();

    /** The last incoming head that was complete, until a snapshot at or after it is recorded. */
    private Optional<SnapshotId> incoming = Optional.empty();

    static List<String> listedBy(SnapshotId head) {
        return IntStream.range(0, LIFETIMES.length)
                .mapToObj(i -> name(head, i * CHUNKS_EACH))
                .toList();
    }

    /** Here chunks are numbered from the first one after the head. */
    private static String name(SnapshotId head, int chunk) {
        int segment = chunk / CHUNKS_EACH;
        return segment + "." + head.index().value() / LIFETIMES[segment];
    }

    private static Payload content(SnapshotId head, int chunk) {
        return Payload.utf8(name(head, chunk) + "#" + chunk % CHUNKS_EACH);
    }

    Optional<Payload> get(SnapshotId head, int chunk) {
        return whole.contains(name(head, chunk))
                ? Optional.of(content(head, chunk))
                : Optional.empty();
    }

    /** A segment is kept once all its chunks have arrived intact. */
    void receive(SnapshotId head, int chunk, Payload bytes) {
        if (!bytes.equals(content(head, chunk))) return;
        received.add(bytes);
        int first = chunk - chunk % CHUNKS_EACH;
        if (IntStream.range(first, first + CHUNKS_EACH)
                .allMatch(each -> received.contains(content(head, each)))) {
            whole.add(name(head, chunk));
        }
    }

    /**
     * Adds the chunks of the whole segments to those of the head, and discards partial segments.
     */
    ChunkRanges find(SnapshotId head, int headChunks) {
        incoming = Optional.of(head);
        received.clear();
        ChunkRanges found = ChunkRanges.first(headChunks);
        for (int chunk = 0; chunk < CHUNKS; chunk += CHUNKS_EACH) {
            if (whole.contains(name(head, chunk))) {
                found = found.plus(headChunks + chunk, CHUNKS_EACH);
            }
        }
        return found;
    }

    void onRecorded(SnapshotId snapshot) {
        incoming = incoming.filter(head -> head.index().isAfter(snapshot.index()));
    }

    /** A replica without a snapshot is being rebuilt, and does not know yet what it can reuse. */
    void removeUnlisted(List<SnapshotId> heads, boolean hasSnapshot) {
        if (!hasSnapshot && incoming.isEmpty()) return;
        Set<String> listed = new HashSet<>();
        heads.forEach(head -> listed.addAll(listedBy(head)));
        incoming.ifPresent(head -> listed.addAll(listedBy(head)));
        whole.retainAll(listed);
    }

    void wipe() {
        whole.clear();
        received.clear();
        incoming = Optional.empty();
    }
}
