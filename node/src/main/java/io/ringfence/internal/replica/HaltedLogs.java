package io.ringfence.internal.replica;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One replica's share of the heap that the logs of halted replicas may take. A halted replica takes
 * no snapshots, so its log only grows. The limit is for all groups of the process together.
 */
final class HaltedLogs {
    static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    private static final AtomicLong TOTAL_BYTES = new AtomicLong();

    private long ownBytes;

    /** Records the size of this replica's log, and returns whether all such logs still fit. */
    boolean fit(long bytes) {
        long total = TOTAL_BYTES.addAndGet(bytes - ownBytes);
        ownBytes = bytes;
        return total <= BYTES_MAX;
    }

    /** This replica applies entries again, or has stopped. */
    void release() {
        TOTAL_BYTES.addAndGet(-ownBytes);
        ownBytes = 0;
    }
}
