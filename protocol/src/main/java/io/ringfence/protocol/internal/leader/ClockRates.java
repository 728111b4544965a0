package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * How much each replica's monotonic clock has recently gained on the replicated clock (ADR 0057). A
 * loss is a negative gain.
 *
 * @param ownGainMillis the gain of the leader's own monotonic clock
 */
public record ClockRates(SortedMap<ReplicaId, Rate> others, long ownGainMillis) {
    static final ClockRates NONE = new ClockRates(Collections.emptySortedMap(), 0);

    /**
     * The replica's monotonic clock minus the leader's is between the two bounds. Only a round trip
     * that contradicts the bounds shows a gain, so a delay never does.
     *
     * @param stream lasts no longer than the replica's process, and so than its monotonic clock
     */
    public record Rate(StreamId stream, long lowMillis, long highMillis, long gainMillis) {
        /** By how much the bounds of a later round trip lie above these, or else below them. */
        long shiftTo(Rate later) {
            return Math.max(0, later.lowMillis - highMillis)
                    + Math.min(0, later.highMillis - lowMillis);
        }

        Rate narrowedBy(Rate later, long gainedMillis) {
            return new Rate(
                    stream,
                    later.nearest(lowMillis),
                    later.nearest(highMillis),
                    gainMillis + gainedMillis);
        }

        private long nearest(long millis) {
            return Math.max(lowMillis, Math.min(millis, highMillis));
        }

        private Rate withGain(long millis) {
            return new Rate(stream, lowMillis, highMillis, millis);
        }
    }

    /**
     * Zero until a round trip of the replica's current stream is measured, and so always for an
     * earlier build. Such a replica confirms nothing that the leader's clock has gained before.
     */
    long gainMillis(Progress p) {
        Rate rate = others.get(p.replica());
        return rate == null || !rate.stream().equals(p.stream()) ? 0 : rate.gainMillis();
    }

    ClockRates with(ReplicaId replica, Rate rate) {
        SortedMap<ReplicaId, Rate> copy = new TreeMap<>(others);
        copy.put(replica, rate);
        return new ClockRates(Collections.unmodifiableSortedMap(copy), ownGainMillis);
    }

    ClockRates only(Set<ReplicaId> replicas) {
        SortedMap<ReplicaId, Rate> copy = new TreeMap<>(others);
        copy.keySet().retainAll(replicas);
        return new ClockRates(Collections.unmodifiableSortedMap(copy), ownGainMillis);
    }

    ClockRates withGains(LongUnaryOperator change) {
        SortedMap<ReplicaId, Rate> copy = new TreeMap<>(others);
        copy.replaceAll((replica, rate) -> rate.withGain(change.applyAsLong(rate.gainMillis())));
        return new ClockRates(
                Collections.unmodifiableSortedMap(copy), change.applyAsLong(ownGainMillis));
    }
}
