package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;

/** What the replicas of all groups on one simulated node share: clocks, a heap and a database. */
final class SimHost {
    /** The monotonic clock. Like the wall clock, it runs on while the process is down or paused. */
    long nowMillis;

    long wallMillis = SimHosts.START_MILLIS;

    /** How much faster than real time the monotonic clock runs. */
    int driftPerMille;

    /** The real time until which the monotonic clock stands still. */
    long suspendedUntilMillis;

    /** The {@link SimTime} until which the process is paused; 0 if it is not. */
    long pausedUntilMillis;

    /** What the node reports of its heap, also after a restart. */
    HeapLevel heap = HeapLevel.ROOM;

    /** Whether that level is reported for the disk instead. */
    private boolean levelOfDisk;

    /** The disk still accepts votes, but no entries. */
    boolean full;

    /** The database hangs, so the replicas neither receive nor send messages. */
    boolean hangs;

    void report(HeapLevel level, boolean ofDisk) {
        heap = level;
        levelOfDisk = ofDisk;
    }

    HeapReading reading() {
        return levelOfDisk
                ? HeapReading.ROOM.with(heap, new HeapReading.Disk("", 0, 0))
                : new HeapReading(heap, 0, 0, 0);
    }

    /** Real time has advanced from {@code fromMillis} to {@code toMillis}. */
    void advanceClocks(long fromMillis, long toMillis) {
        wallMillis += toMillis - fromMillis;
        long since = Math.max(fromMillis, suspendedUntilMillis);
        if (since < toMillis) nowMillis += drifted(toMillis) - drifted(since);
    }

    void stepWallClock(long millis) {
        wallMillis = Math.max(0, wallMillis + millis);
    }

    private long drifted(long realMillis) {
        return realMillis * (1_000 + driftPerMille) / 1_000;
    }
}
