package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The wall clocks of the other replicas, as the leader knows them from their responses.
 *
 * @param slewedAtMillis when the replicated clock was last checked for a small lag or a lead, on
 *     the leader's monotonic clock
 */
public record WallClocks(SortedMap<ReplicaId, Reading> readings, long slewedAtMillis) {
    static final WallClocks NONE = new WallClocks(Collections.emptySortedMap(), 0);

    /**
     * A reading, which the leader ages by its own monotonic clock.
     *
     * @param offsetMillis the wall clock minus the leader's monotonic clock; empty if the replica
     *     runs an earlier build, and then counts as agreeing with the leader's wall clock
     * @param atMillis when the reading arrived, on the leader's monotonic clock
     * @param tripMillis the round trip, by which the reading may be too early
     */
    public record Reading(OptionalLong offsetMillis, long atMillis, long tripMillis) {
        long wallMillis(LeaderState.Clock now) {
            return offsetMillis.isPresent()
                    ? offsetMillis.getAsLong() + now.nowMillis()
                    : now.wallMillis();
        }
    }

    long tripMillis(ReplicaId replica) {
        Reading reading = readings.get(replica);
        return reading == null ? 0 : reading.tripMillis();
    }

    WallClocks with(ReplicaId replica, Reading reading) {
        SortedMap<ReplicaId, Reading> copy = new TreeMap<>(readings);
        copy.put(replica, reading);
        return new WallClocks(Collections.unmodifiableSortedMap(copy), slewedAtMillis);
    }

    WallClocks slewedAt(long nowMillis) {
        return new WallClocks(readings, nowMillis);
    }
}
