package io.ringfence.api.internal.wire;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import java.nio.charset.StandardCharsets;

/**
 * Reads fields of Protocol Buffers in exactly the order that the caller expects (ADR 0055). After
 * anything else it returns zeros, and {@link #matched} is false: then the generated classes have to
 * read the record.
 */
public final class FieldReader {
    private final byte[] bytes;
    private int at;
    private boolean failed;

    /** Payloads share the array, so it must not be modified. */
    public FieldReader(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Whether all bytes were read, and all fields were as expected. */
    public boolean matched() {
        return !failed && at == bytes.length;
    }

    /** Whether the next field has that number, and is a message or bytes. */
    public boolean hasMessage(int field) {
        return hasTag(field, FieldWriter.DELIMITED);
    }

    private boolean hasTag(int field, int type) {
        return !failed && at < bytes.length && bytes[at] == FieldWriter.tag(field, type);
    }

    /** Rejects the record unless the condition holds. */
    public void expect(boolean condition) {
        failed |= !condition;
    }

    public long varint(int field) {
        return number(field, FieldWriter.VARINT);
    }

    private long number(int field, int type) {
        if (hasTag(field, type)) {
            at++;
            long value = 0;
            for (int shift = 0; shift < Long.SIZE - 1 && at < bytes.length; shift += 7) {
                byte next = bytes[at++];
                value |= (next & 0x7fL) << shift;
                if (next >= 0) return value;
            }
        }
        failed = true;
        return 0;
    }

    public long fixed(int field) {
        expect(hasTag(field, FieldWriter.FIXED) && bytes.length - at >= FieldWriter.FIXED_BYTES);
        if (failed) return 0;
        at += FieldWriter.FIXED_BYTES;
        return (long) FieldWriter.LONGS.get(bytes, at - Long.BYTES);
    }

    /** Enters a message, and returns the position of its end, for {@link #end}. */
    public int message(int field) {
        long size = number(field, FieldWriter.DELIMITED);
        expect(size <= bytes.length - at);
        return failed ? at : at + (int) size;
    }

    /** Expects that the message that ends at this position has no more fields. */
    public void end(int position) {
        expect(at == position);
    }

    public Payload bytes(int field) {
        int end = message(field);
        Payload value = Payload.slice(bytes, at, end - at);
        at = end;
        return value;
    }

    /** See {@link FieldWriter#session}. Null if the field does not match. */
    public InSession session(int field) {
        int end = message(field);
        int idEnd = message(1);
        long epoch = fixed(1);
        long index = fixed(2);
        end(idEnd);
        long sequence = fixed(2);
        long below = fixed(3);
        end(end);
        expect(
                isInRange(epoch)
                        && isInRange(index)
                        && isInRange(sequence)
                        && below > 0
                        && below <= sequence);
        return failed ? null : new InSession(EntryId.of(epoch, index), sequence, below);
    }

    /** Whether the number can be an epoch, an index or a time. */
    public static boolean isInRange(long number) {
        return number > 0 && number < Long.MAX_VALUE;
    }

    /** Only ASCII matches, because other text has to be validated. */
    public String ascii(int field) {
        int end = message(field);
        for (int i = at; i < end; i++) expect(bytes[i] >= 0);
        String value = new String(bytes, at, end - at, StandardCharsets.ISO_8859_1);
        at = end;
        return value;
    }
}
