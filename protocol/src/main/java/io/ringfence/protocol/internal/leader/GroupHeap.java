package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;

/**
 * The heap of the member that has the least room. Every replica holds the whole state, so a group
 * is full as soon as one member is, also a learner or a read-only replica (ADR 0062).
 *
 * @param replica the member whose level is the group's
 */
public record GroupHeap(ReplicaId replica, HeapReading reading) {
    /**
     * How long the reading of a silent member counts. A full node that restarts in this time finds
     * no larger state, and one that stays down stops nothing for longer.
     */
    public static final long READING_MILLIS_MAX = 60_000;

    /** A member's reading, and when it arrived on the leader's monotonic clock. */
    public record Reported(HeapReading reading, long atMillis) {
        static final Reported ROOM = new Reported(HeapReading.ROOM, 0);
    }

    /** Among members of one level, names the leader's own, or else the first. */
    public static GroupHeap of(LeaderState state) {
        ReplicaId fullest = state.seat().localReplica();
        HeapReading worst = ofLeader(state);
        Replication r = state.replication().orElse(null);
        if (r == null) return new GroupHeap(fullest, worst);
        for (Progress p : r.progress().values()) {
            HeapReading reading = p.heap().reading();
            if (worst.level().isAtLeast(reading.level())) continue;
            if (state.clock().nowMillis() - p.heap().atMillis() >= READING_MILLIS_MAX) continue;
            // A removed replica still has a progress, until it has learnt of its removal.
            if (!r.membership().members().all().contains(p.replica())) continue;
            fullest = p.replica();
            worst = reading;
        }
        return new GroupHeap(fullest, worst);
    }

    /** The reading of the leader's own node, which its replica reports like any other. */
    public static HeapReading ofLeader(LeaderState state) {
        Replication r = state.replication().orElse(null);
        Progress own = r == null ? null : r.progress().get(state.seat().localReplica());
        return own == null ? HeapReading.ROOM : own.heap().reading();
    }

    public HeapLevel level() {
        return reading.level();
    }
}
