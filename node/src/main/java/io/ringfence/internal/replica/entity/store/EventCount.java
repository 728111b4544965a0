package io.ringfence.internal.replica.entity.store;

/**
 * The part of an entity's value that counts its events. It follows the state, and is a marker and
 * the number in as few bytes as possible. A value without it has the count 0.
 */
public final class EventCount {
    /** No timer's name starts with it, because it does not occur in UTF-8. */
    private static final byte MARKER = (byte) 0xfe;

    private EventCount() {}

    /** That first byte, followed by the number. */
    public static byte[] after(byte first, long count) {
        byte[] part = new byte[1 + digits(count)];
        part[0] = first;
        long rest = count;
        for (int i = part.length - 1; i > 0; i--, rest >>>= 8) part[i] = (byte) rest;
        return part;
    }

    private static int digits(long count) {
        return Long.BYTES - Long.numberOfLeadingZeros(count) / 8;
    }

    public static byte[] part(long count) {
        return after(MARKER, count);
    }

    public static boolean isPart(byte[] part) {
        return part.length > 0 && part[0] == MARKER;
    }

    /** The number after the first byte. */
    public static long of(byte[] part) {
        long count = 0;
        for (int i = 1; i < part.length; i++) count = count << 8 | (part[i] & 0xff);
        return count;
    }

    /** What the part takes in that value, which may be null. Copies nothing. */
    public static int bytesIn(byte[] value) {
        if (value == null) return 0;
        int at = 0;
        long stateBytes = 0;
        while (at < Math.min(value.length, 5)) {
            stateBytes |= (value[at] & 0x7fL) << (7 * at);
            if (value[at++] >= 0) break;
        }
        long start = at + stateBytes;
        boolean counts = start + 1 < value.length && value[(int) start + 1] == MARKER;
        return counts ? 1 + value[(int) start] : 0;
    }

    /** Whether the value is what a deletion has left: no state, no timer, and a count. */
    public static boolean isAllOf(byte[] value) {
        return value.length > 1 && value[0] == 0 && value.length == 1 + bytesIn(value);
    }
}
