package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.Snapshot;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The digests and snapshots that the replicas reported to their leader.
 *
 * @param positions the digests by index, then by replica; only digests at the same index are
 *     compared
 * @param held the newest snapshot of each replica
 * @param restored the replicas that reported a restored state machine on their current stream
 * @param acknowledged each voter's match index when its last stream was closed
 */
public record History(
        SortedMap<Index, SortedMap<ReplicaId, Witnessed>> positions,
        SortedMap<ReplicaId, Snapshot> held,
        SortedSet<ReplicaId> restored,
        SortedMap<ReplicaId, Acknowledged> acknowledged) {
    static final History NONE =
            new History(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), new TreeMap<>());

    private static final int POSITIONS_MAX = 32;

    /** This incarnation of the replica had stored all entries up to {@code match} durably. */
    record Acknowledged(Incarnation incarnation, Index match) {}

    /**
     * The digests that a replica reported about one position.
     *
     * @param witness the replica itself, or the replica that its state is an unconfirmed copy of
     */
    record Witnessed(Fingerprint fingerprint, ReplicaId witness) {}

    /** Adds a report of {@code by}. It completes an earlier report about the same position. */
    History applied(ReplicaId by, Fingerprint fingerprint, ReplicaId witness) {
        SortedMap<Index, SortedMap<ReplicaId, Witnessed>> more = new TreeMap<>(positions);
        SortedMap<ReplicaId, Witnessed> here = new TreeMap<>(at(fingerprint.index()));
        here.put(by, completed(by, fingerprint, witness));
        more.put(fingerprint.index(), Collections.unmodifiableSortedMap(here));
        // A snapshot is reported when it is written, which may be many fingerprints later.
        Iterator<Index> oldest = more.keySet().iterator();
        while (more.size() > POSITIONS_MAX && oldest.hasNext()) {
            if (!isHeld(oldest.next())) oldest.remove();
        }
        return new History(Collections.unmodifiableSortedMap(more), held, restored, acknowledged);
    }

    private boolean isHeld(Index at) {
        return held.values().stream().anyMatch(snapshot -> snapshot.index().equals(at));
    }

    History holding(ReplicaId by, Snapshot snapshot, ReplicaId witness) {
        SortedMap<ReplicaId, Snapshot> more = new TreeMap<>(held);
        more.put(by, snapshot);
        return new History(
                        positions, Collections.unmodifiableSortedMap(more), restored, acknowledged)
                .applied(by, snapshot.fingerprint(), witness);
    }

    /** Forgets everything that the replica reported, because it was rebuilt or damaged. */
    History without(ReplicaId replica) {
        SortedMap<ReplicaId, Snapshot> fewer = new TreeMap<>(held);
        fewer.remove(replica);
        SortedMap<Index, SortedMap<ReplicaId, Witnessed>> less = new TreeMap<>();
        positions.forEach(
                (index, all) -> {
                    SortedMap<ReplicaId, Witnessed> here = new TreeMap<>(all);
                    here.remove(replica);
                    if (!here.isEmpty()) less.put(index, Collections.unmodifiableSortedMap(here));
                });
        SortedMap<ReplicaId, Acknowledged> others = new TreeMap<>(acknowledged);
        others.remove(replica);
        return new History(
                Collections.unmodifiableSortedMap(less),
                Collections.unmodifiableSortedMap(fewer),
                restored,
                Collections.unmodifiableSortedMap(others));
    }

    /** Records whether the replica's state machine is restored. */
    History restored(ReplicaId replica, boolean has) {
        SortedSet<ReplicaId> now = new TreeSet<>(restored);
        if (has) now.add(replica);
        else now.remove(replica);
        return new History(positions, held, Collections.unmodifiableSortedSet(now), acknowledged);
    }

    /** Records a voter's match index when its stream is closed. */
    History acknowledged(ReplicaId by, Incarnation incarnation, Index match) {
        if (hadAcknowledged(by, incarnation).isAfter(match)) return this;
        SortedMap<ReplicaId, Acknowledged> more = new TreeMap<>(acknowledged);
        more.put(by, new Acknowledged(incarnation, match));
        return new History(positions, held, restored, Collections.unmodifiableSortedMap(more));
    }

    /** The last index that this incarnation acknowledged on an earlier stream. */
    Index hadAcknowledged(ReplicaId replica, Incarnation incarnation) {
        Acknowledged last = acknowledged.get(replica);
        return last != null && last.incarnation().equals(incarnation) ? last.match() : Index.ZERO;
    }

    SortedMap<ReplicaId, Witnessed> at(Index index) {
        return Optional.ofNullable(positions.get(index)).orElseGet(TreeMap::new);
    }

    boolean isNew(ReplicaId by, Fingerprint fingerprint, ReplicaId witness) {
        return !completed(by, fingerprint, witness).equals(at(fingerprint.index()).get(by));
    }

    private Witnessed completed(ReplicaId by, Fingerprint fingerprint, ReplicaId witness) {
        Witnessed known = at(fingerprint.index()).get(by);
        return new Witnessed(
                known == null ? fingerprint : fingerprint.or(known.fingerprint()), witness);
    }
}
