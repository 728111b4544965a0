package io.ringfence.api.internal.wire;

import com.google.protobuf.CodedOutputStream;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Writes fields of Protocol Buffers into an array of the exact size, for the few records that every
 * write passes (ADR 0055). The bytes are those of the generated classes. Field numbers are below
 * 16.
 */
public final class FieldWriter {
    /** The size of a field of type {@code sfixed64}. */
    public static final int FIXED_BYTES = 9;

    private static final int SESSION_CONTENT_BYTES = 2 + 4 * FIXED_BYTES;

    /** The size of a field that {@link #session} writes. */
    public static final int SESSION_BYTES = 2 + SESSION_CONTENT_BYTES;

    static final int VARINT = 0;
    static final int FIXED = 1;
    static final int DELIMITED = 2;
    static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] bytes;
    private int at;

    public FieldWriter(int size) {
        this.bytes = new byte[size];
    }

    /** The size of a field with that number as its value. */
    public static int varintBytes(long value) {
        return 1 + CodedOutputStream.computeUInt64SizeNoTag(value);
    }

    /** The size of a field with that many bytes, or with a message of that size. */
    public static int delimitedBytes(int size) {
        return varintBytes(size) + size;
    }

    static byte tag(int field, int type) {
        return (byte) (field << 3 | type);
    }

    public FieldWriter varint(int field, long value) {
        return number(tag(field, VARINT), value);
    }

    /** Starts a message of that size. Its fields follow. */
    public FieldWriter message(int field, int size) {
        return number(tag(field, DELIMITED), size);
    }

    private FieldWriter number(byte tag, long value) {
        bytes[at++] = tag;
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) bytes[at++] = (byte) (rest | 0x80);
        bytes[at++] = (byte) rest;
        return this;
    }

    public FieldWriter fixed(int field, long value) {
        bytes[at] = tag(field, FIXED);
        LONGS.set(bytes, at + 1, value);
        at += FIXED_BYTES;
        return this;
    }

    public FieldWriter bytes(int field, Payload value) {
        message(field, value.size());
        value.copyTo(bytes, at);
        at += value.size();
        return this;
    }

    /** An {@code InSession}, which has the same fields in all {@code .proto} files. */
    public FieldWriter session(int field, InSession command) {
        return message(field, SESSION_CONTENT_BYTES)
                .message(1, 2 * FIXED_BYTES)
                .fixed(1, command.session().epoch().value())
                .fixed(2, command.session().index().value())
                .fixed(2, command.sequence())
                .fixed(3, command.acknowledgedBelow());
    }

    public byte[] toByteArray() {
        return bytes;
    }
}
