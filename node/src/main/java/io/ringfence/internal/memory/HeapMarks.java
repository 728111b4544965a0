package io.ringfence.internal.memory;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.ringfence.protocol.message.HeapLevel;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The sizes of the live heap at which a node changes its level. All follow from the full mark.
 *
 * @param fullBytes 0 if the marks are off
 */
public record HeapMarks(long maxBytes, long fullBytes) {
    private static final String SETTING = "ringfence.heap.full";
    private static final Pattern PERCENT = Pattern.compile("([0-9]{2}) ?%");
    private static final int PERCENT_MAX = 90;
    private static final int PERCENT_MIN = 10;
    private static final int SPARE_DIVISOR = 12;

    /** Throws {@link ConfigException} if the setting is invalid. */
    public static HeapMarks of(Config config, long maxBytes) {
        String value = config.getString(SETTING).strip();
        if (value.equals("off") || value.equals("false")) return new HeapMarks(maxBytes, 0);
        Matcher matcher = PERCENT.matcher(value);
        int percent = matcher.matches() ? Integer.parseInt(matcher.group(1)) : 0;
        if (percent < PERCENT_MIN || percent > PERCENT_MAX) {
            throw new ConfigException.BadValue(
                    config.getValue(SETTING).origin(),
                    SETTING,
                    "must be off, or a share of the heap from %d%% to %d%%, such as 70%%"
                            .formatted(PERCENT_MIN, PERCENT_MAX));
        }
        return new HeapMarks(maxBytes, maxBytes / 100 * percent);
    }

    boolean isOn() {
        return fullBytes > 0;
    }

    /** The distance between marks is counted in steps: 5 % of the heap by default. */
    long stepBytes() {
        return fullBytes / 14;
    }

    /** Above a high full mark the steps are smaller, so that all marks are within the heap. */
    private long aboveFull(int steps) {
        return fullBytes + steps * Math.min(stepBytes(), (maxBytes - fullBytes) / 6);
    }

    /** A node enters the level when its live heap is larger than this. */
    long bytes(HeapLevel level) {
        return switch (level) {
            case ROOM -> 0;
            case WARNING -> fullBytes - 4 * stepBytes();
            case GIVING_BACK -> fullBytes - 2 * stepBytes();
            case FULL -> fullBytes;
            case CRITICAL -> aboveFull(2);
        };
    }

    /** The mark of the next level. */
    long nextBytes(HeapLevel level) {
        if (!isOn() || level == HeapLevel.CRITICAL) return Long.MAX_VALUE;
        return bytes(HeapLevel.of(level.number() + 1));
    }

    /** A suspicion above this size is confirmed at once, whatever that costs. */
    long urgentBytes(HeapLevel level) {
        if (!isOn() || level == HeapLevel.CRITICAL) return Long.MAX_VALUE;
        return aboveFull(level == HeapLevel.FULL ? 3 : 2);
    }

    /**
     * What a task may take for a moment without making the node full. A full node has a little too,
     * or it could not delete its old journal rows.
     */
    long spareBytes(long usedBytes) {
        long freeBytes = Math.max(0, maxBytes - usedBytes);
        if (!isOn()) return freeBytes;
        long belowMark = bytes(HeapLevel.GIVING_BACK) - usedBytes;
        return Math.min(freeBytes, Math.max(belowMark, maxBytes / SPARE_DIVISOR));
    }

    /** A node leaves a level one step below its mark, so that the level does not flap. */
    HeapLevel level(long liveBytes, HeapLevel before) {
        HeapLevel level = HeapLevel.ROOM;
        if (!isOn()) return level;
        for (HeapLevel each : HeapLevel.values()) {
            long margin = before.isAtLeast(each) ? stepBytes() : 0;
            if (liveBytes > bytes(each) - margin) level = each;
        }
        return level;
    }
}
