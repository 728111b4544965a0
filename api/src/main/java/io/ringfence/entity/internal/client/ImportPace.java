package io.ringfence.entity.internal.client;

import java.util.concurrent.TimeUnit;

/**
 * How many commands an import may have outstanding. Entries between its own show that others write
 * too. The import then proceeds in rounds. A write waits for one round at most, so each round is
 * sized by what the previous ones took. Thread-safe.
 */
final class ImportPace {
    /** Leaves room in the session, which the application on this node shares. */
    static final int WINDOW_ALONE = 768;

    private static final int ROUND_MIN = 8;

    /**
     * What a round may add to the time of a single command. It may always add half of that time.
     */
    private static final double DELAY_NANOS = 5e6;

    /** Each measurement moves an estimate this part of the way, so that one pause means little. */
    private static final double GAIN = 0.25;

    /** With so many other writes in a round, the import leaves them half of the time. */
    private static final int BUSY_ENTRIES = 100;

    /**
     * Every such round has a single command, which measures what a write takes without the import.
     */
    private static final int PROBE_EVERY = 8;

    /**
     * This many more other entries than in the previous sample are live traffic. Fewer may be the
     * group's own.
     */
    private static final int LIVE_ENTRIES = 4;

    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long YIELD_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** The newest index of the import in each partition; 0 before the first. */
    private final long[] newest;

    /** From then on, the samples show whether others write. */
    private final long sampledNanos;

    private long sampleStartNanos;
    private long appliedWeight;

    /** Too high while outcomes have overtaken each other, so only a sample's least value counts. */
    private long otherEntries;

    private long leastOfSample = Long.MAX_VALUE;
    private long leastBefore;
    private long yieldUntilNanos;
    private long rounds;
    private double round = ROUND_MIN;

    private long othersBeforeRound;

    /** The moving mean of the probes. */
    private double singleNanos;

    ImportPace(int partitions, long nowNanos) {
        this.newest = new long[partitions];
        this.sampleStartNanos = nowNanos;
        this.yieldUntilNanos = nowNanos;
        this.sampledNanos = nowNanos + 3 * SAMPLE_NANOS;
    }

    /** One of the import's commands has that entry. */
    synchronized void onEntry(int partition, long index, int weight, long nowNanos) {
        appliedWeight += weight;
        if (nowNanos - sampleStartNanos > SAMPLE_NANOS) {
            sampleStartNanos = nowNanos;
            endSample(nowNanos);
        }
        if (newest[partition] > 0) otherEntries += Math.max(0, index - newest[partition]) - 1;
        newest[partition] = Math.max(newest[partition], index);
        leastOfSample = Math.min(leastOfSample, otherEntries);
    }

    private void endSample(long nowNanos) {
        if (leastOfSample == Long.MAX_VALUE) return;
        if (leastOfSample - leastBefore >= LIVE_ENTRIES) yieldUntilNanos = nowNanos + YIELD_NANOS;
        leastBefore = leastOfSample;
        leastOfSample = Long.MAX_VALUE;
    }

    /** Never during the first window, so that a small import takes few commits. */
    synchronized boolean yields(long nowNanos) {
        if (appliedWeight < WINDOW_ALONE) return false;
        if (sampledNanos - nowNanos > 0) return otherEntries >= LIVE_ENTRIES;
        return yieldUntilNanos - nowNanos > 0;
    }

    /** The size of the next round. */
    synchronized int round() {
        return isProbe() ? 1 : (int) Math.ceil(round);
    }

    private boolean isProbe() {
        return rounds % PROBE_EVERY == 0;
    }

    /** A round of that size has ended. Returns how long to rest, in nanoseconds. */
    synchronized long afterRound(int size, long tookNanos) {
        if (isProbe()) {
            singleNanos += GAIN * Math.min(tookNanos - singleNanos, DELAY_NANOS);
        } else {
            double allowedNanos = singleNanos + Math.max(DELAY_NANOS, singleNanos / 2);
            double fitting = size * allowedNanos / Math.max(1, tookNanos);
            round += GAIN * (Math.max(ROUND_MIN, Math.min(WINDOW_ALONE, fitting)) - round);
        }
        rounds++;
        long others = Math.min(BUSY_ENTRIES, otherEntries - othersBeforeRound);
        othersBeforeRound = otherEntries;
        return Math.min(REST_NANOS_MAX, tookNanos * others / BUSY_ENTRIES);
    }
}
