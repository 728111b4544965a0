package io.ringfence.internal.memory;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.log.LogLimit;
import io.ringfence.protocol.log.SnapshotSkipping;

/** Which snapshots the replicas of this node skip, by its settings and its heap (ADR 0053). */
public final class SkippedSnapshots {
    private static final String SETTING = "ringfence.snapshots.skip";
    private static final long BUSY_MILLIS = 10_000;

    /** The entries between two snapshots take at most the heap size divided by this. */
    private static final int HEAP_DIVISOR = 4;

    private final SnapshotSkipping atMost;

    SkippedSnapshots(Config config, long heapBytes) {
        this.atMost =
                isOn(config)
                        ? new SnapshotSkipping(heapBytes / HEAP_DIVISOR, BUSY_MILLIS)
                        : SnapshotSkipping.NONE;
    }

    public static SkippedSnapshots of(Config config) {
        return new SkippedSnapshots(config, Heap.ofThisJvm().maxBytes());
    }

    /** Throws {@link ConfigException} if the setting is invalid. */
    public static boolean isOn(Config config) {
        String value = config.getString(SETTING);
        if (value.equals("on") || value.equals("true")) return true;
        if (value.equals("off") || value.equals("false")) return false;
        if (!value.equals("auto")) {
            throw new ConfigException.BadValue(
                    config.getValue(SETTING).origin(), SETTING, "must be auto, on or off");
        }
        SnapshotSettings standard = SnapshotSettings.standard();
        return config.getLong("ringfence.snapshots.every-entries") >= standard.everyEntries()
                && config.getBytes("ringfence.snapshots.every-size") >= standard.everyBytes();
    }

    /** The skipping policy while enough heap is free. */
    public SnapshotSkipping atMost() {
        return atMost;
    }

    /** The skipping policy for a log with that limit. A node that gives memory back skips none. */
    public SnapshotSkipping within(long limitBytes, boolean givingBack) {
        if (givingBack || atMost.equals(SnapshotSkipping.NONE)) return SnapshotSkipping.NONE;
        long spacingBytes = new LogLimit(limitBytes, false).spacingBytes();
        return new SnapshotSkipping(Math.min(atMost.spacingBytesMax(), spacingBytes), BUSY_MILLIS);
    }
}
