package io.ringfence.protocol.leader;

import io.ringfence.protocol.Fingerprint;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.log.Snapshot;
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
 * @param positions by index, then by replica; equal indexes only are ever compared
 * @param held the newest snapshot of each
 * @param restored whose machine has its state, as they said on the stream that is open
 * @param overrun how often the log was cut before a replica had what it was to go on with, since it
 *     last had all that is committed
 * @param acknowledged what each voter had acknowledged when its last stream was given up
 */
public record History(
        SortedMap<Index, SortedMap<ReplicaId, Fingerprint>> positions,
        SortedMap<ReplicaId, Snapshot> held,
        SortedSet<ReplicaId> restored,
        SortedMap<ReplicaId, Integer> overrun,
        SortedMap<ReplicaId, Acknowledged> acknowledged) {
    static final History NONE =
            new History(
                    new TreeMap<>(),
                    new TreeMap<>(),
                    new TreeSet<>(),
                    new TreeMap<>(),
                    new TreeMap<>());

    private static final int POSITIONS_MAX = 32;

    /** All up to that index was durable, in that life of the replica. */
    record Acknowledged(Incarnation life, Index match) {}

    /** Adds a report of {@code by}. It completes an earlier report about the same position. */
    History applied(ReplicaId by, Fingerprint fingerprint) {
        SortedMap<Index, SortedMap<ReplicaId, Fingerprint>> more = new TreeMap<>(positions);
        SortedMap<ReplicaId, Fingerprint> here = new TreeMap<>(at(fingerprint.index()));
        Fingerprint before = here.get(by);
        here.put(by, before == null ? fingerprint : fingerprint.or(before));
        more.put(fingerprint.index(), Collections.unmodifiableSortedMap(here));
        // A snapshot is reported when it is written, which may be many fingerprints later.
        Iterator<Index> oldest = more.keySet().iterator();
        while (more.size() > POSITIONS_MAX && oldest.hasNext()) {
            if (!isHeld(oldest.next())) oldest.remove();
        }
        return new History(
                Collections.unmodifiableSortedMap(more), held, restored, overrun, acknowledged);
    }

    private boolean isHeld(Index at) {
        return held.values().stream().anyMatch(snapshot -> snapshot.index().equals(at));
    }

    History holding(ReplicaId by, Snapshot snapshot) {
        SortedMap<ReplicaId, Snapshot> more = new TreeMap<>(held);
        more.put(by, snapshot);
        return new History(
                        positions,
                        Collections.unmodifiableSortedMap(more),
                        restored,
                        overrun,
                        acknowledged)
                .applied(by, snapshot.fingerprint());
    }

    /** Forgets everything that the replica reported, because it was rebuilt or damaged. */
    History without(ReplicaId replica) {
        SortedMap<ReplicaId, Snapshot> fewer = new TreeMap<>(held);
        fewer.remove(replica);
        SortedMap<Index, SortedMap<ReplicaId, Fingerprint>> less = new TreeMap<>();
        positions.forEach(
                (index, all) -> {
                    SortedMap<ReplicaId, Fingerprint> here = new TreeMap<>(all);
                    here.remove(replica);
                    if (!here.isEmpty()) less.put(index, Collections.unmodifiableSortedMap(here));
                });
        SortedMap<ReplicaId, Acknowledged> others = new TreeMap<>(acknowledged);
        others.remove(replica);
        return new History(
                Collections.unmodifiableSortedMap(less),
                Collections.unmodifiableSortedMap(fewer),
                restored,
                overrun,
                Collections.unmodifiableSortedMap(others));
    }

    /** Records whether the replica's state machine has its state. */
    History restored(ReplicaId replica, boolean has) {
        SortedSet<ReplicaId> now = new TreeSet<>(restored);
        if (has) now.add(replica);
        else now.remove(replica);
        return new History(
                positions, held, Collections.unmodifiableSortedSet(now), overrun, acknowledged);
    }

    /** After the log was cut too early for that replica, once more. */
    History overrun(ReplicaId replica) {
        SortedMap<ReplicaId, Integer> more = new TreeMap<>(overrun);
        more.merge(replica, 1, Integer::sum);
        return new History(
                positions, held, restored, Collections.unmodifiableSortedMap(more), acknowledged);
    }

    /** After that replica had all that is committed. */
    History caughtUp(ReplicaId replica) {
        SortedMap<ReplicaId, Integer> fewer = new TreeMap<>(overrun);
        fewer.remove(replica);
        return new History(
                positions, held, restored, Collections.unmodifiableSortedMap(fewer), acknowledged);
    }

    /** After the stream to a voter was given up, on which it had acknowledged so much. */
    History acknowledged(ReplicaId by, Incarnation life, Index match) {
        if (hadAcknowledged(by, life).isAfter(match)) return this;
        SortedMap<ReplicaId, Acknowledged> more = new TreeMap<>(acknowledged);
        more.put(by, new Acknowledged(life, match));
        return new History(
                positions, held, restored, overrun, Collections.unmodifiableSortedMap(more));
    }

    /**
     * The last entry that this incarnation of the replica had acknowledged on an earlier stream.
     */
    Index hadAcknowledged(ReplicaId replica, Incarnation life) {
        Acknowledged last = acknowledged.get(replica);
        return last != null && last.life().equals(life) ? last.match() : Index.ZERO;
    }

    SortedMap<ReplicaId, Fingerprint> at(Index index) {
        return Optional.ofNullable(positions.get(index)).orElseGet(TreeMap::new);
    }

    /** Whether the report has anything new. */
    boolean isNews(ReplicaId by, Fingerprint fingerprint) {
        Fingerprint known = at(fingerprint.index()).get(by);
        return known == null || !fingerprint.or(known).equals(known);
    }
}
