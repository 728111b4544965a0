package io.ringfence.api.internal;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Sent;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * One of the partitions of a state machine.
 *
 * @param number from 0
 * @param count of all partitions
 */
public record Partition(int number, int count) {
    public static final int COUNT_MAX = 64;

    /** Sessions store this text, so it cannot change. */
    private static final String MISROUTED =
            "its sender has another key function, or an outdated number of partitions";

    /** A state machine that is not split. */
    public static final Partition WHOLE = new Partition(0, 1);

    /**
     * The query with which a client learns the number of partitions from the placement table. The
     * reply is that number as one byte, which is 0 while the table is empty.
     */
    public static final Payload COUNT_QUERY = Payload.utf8("ringfence: how many partitions?");

    /** The partition of a key: the CRC-32C of its UTF-8 bytes, modulo the count. */
    public static int of(String key, int count) {
        return (int) (hash(key) % count);
    }

    /** See {@link Sent#pair}. If two pairs are equal by chance, their messages only keep order. */
    public static long pair(String sender, String receiver) {
        return hash(sender) << Integer.SIZE | hash(receiver);
    }

    /** Whether the messages of that {@link #pair} may be from that key. */
    public static boolean isFrom(long pair, String sender) {
        return pair >>> Integer.SIZE == hash(sender);
    }

    /** Its remainder is the partition. */
    public static long hash(String key) {
        CRC32C crc = new CRC32C();
        crc.update(Objects.requireNonNull(key, "the key is null").getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }

    /** The name of a partition's group. */
    public static String name(String group, int number) {
        return group + "-" + number;
    }

    /** Throws {@link IllegalArgumentException} if the key belongs to another partition. */
    void requireOwn(String key) {
        int owner = of(key, count);
        if (owner == number) return;
        throw new IllegalArgumentException(
                "the command's key belongs to partition %d of %d, and not to partition %d: %s"
                        .formatted(owner, count, number, MISROUTED));
    }

    /**
     * Throws {@link IllegalArgumentException} if a request to all partitions expects another count.
     */
    void requireCount(int expected) {
        if (expected == count) return;
        throw new IllegalArgumentException(
                "the request is for %d partitions, but the group has %d: %s"
                        .formatted(expected, count, MISROUTED));
    }

    /** Whether a partition has rejected a request because the key is not its own. */
    public static boolean isMisrouted(Rejection rejection) {
        return rejection.reason().contains(MISROUTED);
    }
}
