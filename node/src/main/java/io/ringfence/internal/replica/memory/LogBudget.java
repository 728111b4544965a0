package io.ringfence.internal.replica.memory;

import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;

/**
 * The limit of one group's log on this node (ADR 0063). It is the log's share of the budget, or
 * more while the heap has room below its warning mark. Sizes of logs are sums of {@code
 * Entry.sizeBytes}. Not thread-safe.
 */
public final class LogBudget {
    /** A log takes at most this percentage of its size in the heap: see {@code LogMemoryTest}. */
    public static final int HEAP_PERCENT = 125;

    /** The changes of entities take up to the size of their entries, until the next snapshot. */
    private static final int WITH_CHANGES_PERCENT = HEAP_PERCENT + 100;

    /** Two appends of the default size, however many groups there are. */
    private static final long BYTES_MIN = 1 << 20;

    private final MemoryBudget budget;
    private final boolean stateInFile;
    private Heap.Collected last;
    private Heap.Collected lastComplete;

    /** This group's part of what is free below the warning mark, beside everything but its log. */
    private long roomBytes;

    private long targetBytes;
    private long limitBytes;
    private long borrowedBytes;

    /** With {@code stateInFile}, the limit leaves room for the changes since the last snapshot. */
    public LogBudget(MemoryBudget budget, boolean stateInFile) {
        this.stateInFile = stateInFile;
        this.budget = budget;
    }

    /** Call it often, with the present size of the log. */
    public void update(long logBytes, HeapReading reading) {
        Heap heap = Heap.ofThisJvm();
        update(logBytes, reading, heap.last(), heap.lastComplete());
    }

    void update(long logBytes, HeapReading reading, Heap.Collected now, Heap.Collected complete) {
        // Garbage only hides room, so only a complete collection can show that there is less.
        if (!complete.equals(lastComplete)) roomBytes = room(logBytes, reading, complete);
        if (!now.equals(last)) roomBytes = Math.max(roomBytes, room(logBytes, reading, now));
        lastComplete = complete;
        last = now;
        int sharePercent = stateInFile ? WITH_CHANGES_PERCENT : HEAP_PERCENT;
        long shareBytes = budget.bytes(MemoryBudget.Buffer.LOG) * 100 / sharePercent;
        borrowedBytes =
                Math.max(0, logBytes - Math.max(BYTES_MIN, shareBytes)) * loanPercent() / 100;
        if (reading.level().isAtLeast(HeapLevel.GIVING_BACK)) shareBytes /= 2;
        // Without marks, only the last condition would end the loan.
        boolean lends =
                !budget.isLowered(reading.maxBytes())
                        && reading.level() == HeapLevel.ROOM
                        && now.leftBytes() < reading.maxBytes() / 4 * 3;
        targetBytes = Math.max(Math.max(BYTES_MIN, shareBytes), lends ? roomBytes : 0);
        // A limit falls only as snapshots compact the log, so that writes go on meanwhile.
        long beforeBytes = limitBytes == 0 ? logBytes + targetBytes / 8 : limitBytes;
        limitBytes = Math.max(targetBytes, Math.min(beforeBytes, logBytes + targetBytes / 2));
    }

    private long room(long logBytes, HeapReading reading, Heap.Collected collected) {
        HeapMarks marks = new HeapMarks(reading.maxBytes(), reading.fullBytes());
        long markBytes = marks.isOn() ? marks.bytes(HeapLevel.WARNING) : marks.maxBytes() / 2;
        // The log of many entities is full before each snapshot, which must not cause a warning.
        if (stateInFile) markBytes -= marks.stepBytes();
        long otherBytes = Math.max(0, collected.leftBytes() - logBytes * loanPercent() / 100);
        return (markBytes - otherBytes) / budget.groups() * 100 / loanPercent();
    }

    private int loanPercent() {
        return stateInFile ? WITH_CHANGES_PERCENT : 100;
    }

    /** About how much of the heap the log takes beyond its share. */
    public long borrowedBytes() {
        return borrowedBytes;
    }

    /** The limit that the log should have, by which snapshots are spaced. */
    public long targetBytes() {
        return targetBytes;
    }

    /** The limit that the log has. It exceeds the target while that has only just fallen. */
    public long limitBytes() {
        return limitBytes;
    }
}
