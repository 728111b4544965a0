package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The snapshots that a replica keeps: the newest, and the one before in case the newest is damaged
 * ({@code docs/adr/0009}).
 *
 * @param newest the log may be compacted up to it
 * @param before the log also reaches back to it; empty if the entries between the two exceed the
 *     tail that a log may keep
 * @param refused the former newest snapshot, which was unreadable; remembered for comparison until
 *     a snapshot is taken at its entry or beyond
 */
public record KeptSnapshots(
        Optional<Snapshot> newest, Optional<Snapshot> before, Optional<Snapshot> refused) {
    public static final KeptSnapshots NONE =
            new KeptSnapshots(Optional.empty(), Optional.empty(), Optional.empty());

    public KeptSnapshots {
        boolean alone = before.isPresent() || refused.isPresent();
        if (newest.isEmpty() && alone) {
            throw new IllegalArgumentException("no newest snapshot: " + before + ", " + refused);
        }
        boolean older = before.isEmpty() || isBefore(before.get(), newest.get());
        boolean newer = refused.isEmpty() || isBefore(newest.get(), refused.get());
        if (!older || !newer) {
            throw new IllegalArgumentException(
                    "snapshots out of order: " + before + ", " + newest + ", " + refused);
        }
    }

    private static boolean isBefore(Snapshot a, Snapshot b) {
        return a.index().isBefore(b.index());
    }

    /** For a log that starts at that snapshot. */
    public static KeptSnapshots only(Snapshot newest) {
        return new KeptSnapshots(Optional.of(newest), Optional.empty(), Optional.empty());
    }

    /**
     * Adds a newer snapshot. The previous one is kept only if {@code log} reaches back to it, and
     * has no purge between the two.
     */
    public KeptSnapshots followedBy(Snapshot taken, Log log) {
        Index purge = log.newestPurge(taken.index());
        return new KeptSnapshots(
                Optional.of(taken),
                newest.filter(n -> log.holds(n.at()) && !n.index().isBefore(purge)),
                refused.filter(r -> isBefore(taken, r)));
    }

    /** Marks the newest snapshot as refused, and falls back to the previous one. */
    public KeptSnapshots withoutNewest() {
        return new KeptSnapshots(
                /* newest= */ before, /* before= */ Optional.empty(), /* refused= */ newest);
    }

    /** The snapshots whose chunks must stay. */
    public List<SnapshotId> ids() {
        List<SnapshotId> ids = new ArrayList<>();
        newest.ifPresent(n -> ids.add(n.id()));
        before.ifPresent(b -> ids.add(b.id()));
        return ids;
    }
}
