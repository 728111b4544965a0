package io.ringfence.protocol.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.log.Snapshot;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A replica that needs entries which its leader's log no longer has, and so has to receive a
 * snapshot.
 *
 * @param sinceMillis when the replica was found to need a snapshot
 * @param triedAtMillis when the leader last found no snapshot to offer
 * @param offer the current offer; empty while there is nothing to offer
 * @param unfit the replicas that failed as a source
 * @param begun the snapshot that is partly transferred; another source of it is preferred
 */
public record SnapshotCatchUp(
        long sinceMillis,
        long triedAtMillis,
        Optional<Offer> offer,
        SortedSet<ReplicaId> unfit,
        Optional<SnapshotId> begun) {
    /**
     * An offered snapshot.
     *
     * @param source the replica that has the chunks
     * @param stored how many chunks the receiver reported
     * @param movedAtMillis when that number last grew
     * @param saidAtMillis when the offer was last sent
     */
    public record Offer(
            Snapshot snapshot,
            ReplicaId source,
            int stored,
            long movedAtMillis,
            long saidAtMillis) {}

    static SnapshotCatchUp since(long now) {
        return new SnapshotCatchUp(now, now, Optional.empty(), new TreeSet<>(), Optional.empty());
    }

    SnapshotCatchUp offered(Snapshot snapshot, ReplicaId source, long now) {
        Offer offered = new Offer(snapshot, source, 0, now, now);
        return with(Optional.of(offered), unfit);
    }

    SnapshotCatchUp said(long now) {
        Offer o = offer.orElseThrow();
        Offer again = new Offer(o.snapshot(), o.source(), o.stored(), o.movedAtMillis(), now);
        return with(Optional.of(again), unfit);
    }

    SnapshotCatchUp moved(int stored, long now) {
        Offer o = offer.orElseThrow();
        // A replica that has all chunks is checking them, which may take any time.
        boolean moved = stored > o.stored() || stored == o.snapshot().chunks();
        long movedAt = moved ? now : o.movedAtMillis();
        Offer more = new Offer(o.snapshot(), o.source(), stored, movedAt, o.saidAtMillis());
        return with(Optional.of(more), unfit);
    }

    /** Withdraws the offer, and excludes its failed source. */
    SnapshotCatchUp without(ReplicaId source) {
        SortedSet<ReplicaId> more = new TreeSet<>(unfit);
        more.add(source);
        return with(Optional.empty(), Collections.unmodifiableSortedSet(more));
    }

    /** Withdraws the offer, and allows all sources again at the next attempt. */
    SnapshotCatchUp anew(long now) {
        return new SnapshotCatchUp(
                sinceMillis, now, Optional.empty(), new TreeSet<>(), Optional.empty());
    }

    private SnapshotCatchUp with(Optional<Offer> now, SortedSet<ReplicaId> unfit) {
        Optional<SnapshotId> last = now.or(() -> offer).map(o -> o.snapshot().id());
        return new SnapshotCatchUp(sinceMillis, triedAtMillis, now, unfit, last.or(() -> begun));
    }
}
