package io.ringfence.protocol.internal.effects;

/** Pauses between the attempts of a delivery, which double from the first to the longest. */
public record Backoff(long firstMillis, long longestMillis) {
    /** The pauses after failures of application code. */
    public static final Backoff DEFAULT = new Backoff(100, 30_000);

    /** The pause after this many consecutive failures, at least one. */
    public long millisAfter(int failures) {
        return Math.min(firstMillis << Math.min(failures - 1, 30), longestMillis);
    }
}
