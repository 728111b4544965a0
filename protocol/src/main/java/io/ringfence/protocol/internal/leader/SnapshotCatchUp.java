package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A replica that needs entries which its leader's log no longer has, and so has to receive a
 * snapshot.
 *
 * @param triedAtMillis when the leader last found no snapshot to offer
 * @param offer the current offer; empty while there is nothing to offer
 * @param failedSources the replicas that failed as a source
 * @param partial the snapshot that is partly transferred; another source of it is preferred
 */
public record SnapshotCatchUp(
        long triedAtMillis,
        Optional<Offer> offer,
        SortedSet<ReplicaId> failedSources,
        Optional<SnapshotId> partial) {
    /**
     * An offered snapshot.
     *
     * @param source the replica that has the chunks
     * @param stored how many chunks the receiver reported
     * @param progressAtMillis when that number last grew
     * @param sentAtMillis when the offer was last sent
     */
    public record Offer(
            Snapshot snapshot,
            ReplicaId source,
            int stored,
            long progressAtMillis,
            long sentAtMillis) {}

    static SnapshotCatchUp since(long now) {
        return new SnapshotCatchUp(now, Optional.empty(), new TreeSet<>(), Optional.empty());
    }

    SnapshotCatchUp offered(Snapshot snapshot, ReplicaId source, long now) {
        Offer offered = new Offer(snapshot, source, 0, now, now);
        return with(Optional.of(offered), failedSources);
    }

    SnapshotCatchUp resent(long now) {
        Offer o = offer.orElseThrow();
        Offer again = new Offer(o.snapshot(), o.source(), o.stored(), o.progressAtMillis(), now);
        return with(Optional.of(again), failedSources);
    }

    SnapshotCatchUp progressed(int stored, long now) {
        Offer o = offer.orElseThrow();
        long movedAt = isProgress(stored) ? now : o.progressAtMillis();
        Offer more = new Offer(o.snapshot(), o.source(), stored, movedAt, o.sentAtMillis());
        return with(Optional.of(more), failedSources);
    }

    /** A replica that has all chunks is checking them, which may take any time. */
    boolean isProgress(int stored) {
        Offer o = offer.orElseThrow();
        return stored > o.stored() || stored == o.snapshot().chunks();
    }

    /** Withdraws the offer, and excludes its failed source. */
    SnapshotCatchUp without(ReplicaId source) {
        SortedSet<ReplicaId> more = new TreeSet<>(failedSources);
        more.add(source);
        return with(Optional.empty(), Collections.unmodifiableSortedSet(more));
    }

    /** Withdraws the offer, and allows all sources again at the next attempt. */
    SnapshotCatchUp reset(long now) {
        return new SnapshotCatchUp(now, Optional.empty(), new TreeSet<>(), Optional.empty());
    }

    private SnapshotCatchUp with(Optional<Offer> now, SortedSet<ReplicaId> sources) {
        Optional<SnapshotId> last = now.or(() -> offer).map(o -> o.snapshot().id());
        return new SnapshotCatchUp(triedAtMillis, now, sources, last.or(() -> partial));
    }
}
