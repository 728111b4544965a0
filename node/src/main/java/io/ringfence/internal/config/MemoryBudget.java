package io.ringfence.internal.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.function.IntSupplier;

/**
 * How many bytes each kind of buffer may hold (ADR 0063). A node has one budget, which its groups
 * divide equally. A limit falls when another group starts, so ask each time. Thread-safe, and
 * without locks or allocation.
 */
public final class MemoryBudget {
    public static final String SETTING = "ringfence.heap.budget";

    /** The kinds of buffers. Their shares add up to the whole budget. */
    public enum Buffer {
        /** The entries that the replica and the leader keep in memory. */
        LOG(50),
        /** The changes from which watches resume. */
        WATCHES(10),
        /** The undelivered events of all outboxes. */
        OUTBOXES(10),
        /** The bodies and unsent responses of HTTP clients, which the groups do not divide. */
        HTTP(10),
        /** The requests that wait for their outcome on this node. */
        REQUESTS(7),
        /** The commands that the leader has accepted, and that are not yet committed. */
        PENDING(7),
        /** The replies that sessions remember. */
        REPLIES(3),
        /** The appends that wait for a replica. */
        APPENDS(3);

        private final int percent;

        Buffer(int percent) {
            this.percent = percent;
        }

        public int percent() {
            return percent;
        }
    }

    private final long totalBytes;
    private final IntSupplier groups;

    /**
     * @param groups how many groups divide the budget; at least one
     */
    public MemoryBudget(long totalBytes, IntSupplier groups) {
        this.totalBytes = totalBytes;
        this.groups = groups;
    }

    /** Throws {@link ConfigException} if the setting is invalid. */
    public static MemoryBudget of(Config config, IntSupplier groups) {
        return new MemoryBudget(totalBytes(config, Runtime.getRuntime().maxMemory()), groups);
    }

    /** The default budget of a node with one group. */
    public static MemoryBudget standard() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / 5, () -> 1);
    }

    static long totalBytes(Config config, long heapBytes) {
        String value = config.getString(SETTING).strip();
        long bytes =
                value.matches("\\d{1,3} *%")
                        ? heapBytes / 100 * Integer.parseInt(value.replace("%", "").strip())
                        : config.getBytes(SETTING);
        // A plain number is probably a percentage without its sign.
        if (bytes <= 100 || bytes > heapBytes) {
            throw new ConfigException.BadValue(
                    config.getValue(SETTING).origin(),
                    SETTING,
                    "must be a part of the heap, such as 20% or 100 MiB");
        }
        return bytes;
    }

    /** The budget of the whole node. */
    public long totalBytes() {
        return totalBytes;
    }

    /** The share of one group's buffer. */
    public long bytes(Buffer buffer) {
        long shareBytes = totalBytes * buffer.percent / 100;
        return buffer == Buffer.HTTP ? shareBytes : shareBytes / groups.getAsInt();
    }

    /** The limit of a buffer that also has a setting of its own. */
    public long bytes(Buffer buffer, SizeSetting setting) {
        return setting.raised() ? setting.bytes() : Math.min(setting.bytes(), bytes(buffer));
    }

    /**
     * The setting for one buffer's size. At or below its default, it is only an upper limit.
     *
     * @param raised whether the operator asked for more than the default, and so gets it
     */
    public record SizeSetting(long bytes, boolean raised) {
        public static SizeSetting of(Config config, String path) {
            long bytes = config.getBytes(path);
            Config defaults = ConfigFactory.defaultReference(MemoryBudget.class.getClassLoader());
            return new SizeSetting(bytes, bytes > defaults.getBytes(path));
        }
    }
}
