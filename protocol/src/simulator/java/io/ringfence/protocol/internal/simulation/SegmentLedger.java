package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks what the replicas remove and fetch of the segments that their snapshots share. */
final class SegmentLedger {
    private static final String KEPT = "no listed segment is removed";

    /** What each store has last reported to its replica. */
    private final Map<ReplicaId, Local.ChunksFound> found = new TreeMap<>();

    /** The replicas with overlapping searches, which may act on the earlier answer. */
    private final Set<ReplicaId> overlapping = new TreeSet<>();

    private long reused;

    /** How many chunks of segments the receivers have found. */
    long reused() {
        return reused;
    }

    /** Called before the replica gets the answer. */
    void onFound(SimNode n, Local.ChunksFound m) {
        boolean unsure = overlapping.remove(n.id);
        if (isFinding(n)) overlapping.add(n.id);
        if (unsure || isFinding(n)) found.remove(n.id);
        else found.put(n.id, m);
        reused += Math.max(0, m.stored().size() - SimStore.CHUNKS);
    }

    private static boolean isFinding(SimNode n) {
        return n.store.jobs.stream().anyMatch(SimStore.Find.class::isInstance);
    }

    void onFetch(SimNode n, SnapshotChunkMessage.FetchChunk m) {
        Local.ChunksFound has = found.get(n.id);
        Ledger.check(
                has == null
                        || !has.snapshot().equals(m.snapshot())
                        || !has.stored().contains(m.chunk()),
                "a receiver fetches nothing that it has",
                () -> n + " fetches chunk " + m.chunk() + " of " + m.snapshot());
    }

    /** The rules serve only a snapshot that is kept or pinned. */
    static void onUnread(SimNode n, SnapshotChunkMessage.FetchChunk m) {
        Ledger.check(
                n.damaged || m.chunk() < SimStore.CHUNKS,
                KEPT,
                () -> n + " lacks chunk " + m.chunk() + " of the pinned " + m.snapshot());
    }

    /** Runs a job that removes snapshots. An incoming one counts once it was searched for. */
    static void checkRemoval(SimNode n, Runnable removal) {
        KeptSnapshots kept = n.state.snapshots();
        Optional<Snapshot> incoming = n.volatileState.incoming().filter(s -> !isFinding(n));
        List<String> listed =
                Stream.of(kept.newest(), kept.before(), incoming)
                        .flatMap(Optional::stream)
                        .map(Snapshot::id)
                        .filter(n.store::isHead)
                        .flatMap(head -> SimSegments.listedBy(head).stream())
                        .filter(segment -> n.store.segments.whole.contains(segment))
                        .toList();
        removal.run();
        n.store.removeUnlisted(kept.newest().isPresent());
        Ledger.check(
                n.store.segments.whole.containsAll(listed),
                KEPT,
                () -> n + " removes one of " + listed);
    }
}
