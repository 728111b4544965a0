package io.ringfence.machines;

import static io.ringfence.api.internal.wire.FieldWriter.delimitedBytes;
import static io.ringfence.api.internal.wire.FieldWriter.varintBytes;

import io.ringfence.api.internal.wire.FieldReader;
import io.ringfence.api.internal.wire.FieldWriter;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.Map;

/**
 * Encodes the records of an unconditional write directly (ADR 0055). Each method returns null for
 * what the generated classes have to handle. The fields are those of {@code registry.proto}.
 */
final class PlainRecords {
    private PlainRecords() {}

    static byte[] encode(RegistryCommand command) {
        if (!(command instanceof Put c)
                || !(c.condition() instanceof Condition.None)
                || c.value().size() == 0) return null;
        Payload key = Payload.utf8(c.key());
        int put = delimitedBytes(key.size()) + delimitedBytes(c.value().size());
        return new FieldWriter(delimitedBytes(put))
                .message(1, put)
                .bytes(1, key)
                .bytes(2, c.value())
                .toByteArray();
    }

    static Put decodePut(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        in.expect(in.message(1) == bytes.length);
        String key = in.ascii(1);
        Payload value = in.bytes(2);
        return in.matched()
                ? new Put(key, Payload.wrap(value.toByteArray()), Condition.NONE)
                : null;
    }

    static byte[] encode(RegistryReply reply) {
        if (reply instanceof Stored r && r.version().value() > 0) {
            int stored = varintBytes(r.version().value());
            return new FieldWriter(delimitedBytes(stored))
                    .message(1, stored)
                    .varint(1, r.version().value())
                    .toByteArray();
        }
        if (!(reply instanceof Changed r)
                || r.value().isEmpty()
                || !isPlain(r.key(), r.value().get())) return null;
        Value v = r.value().get();
        Payload key = Payload.utf8(r.key());
        int value = varintBytes(v.version().value()) + delimitedBytes(v.bytes().size());
        int changed = delimitedBytes(key.size()) + delimitedBytes(value);
        FieldWriter out =
                new FieldWriter(delimitedBytes(changed)).message(7, changed).bytes(1, key);
        return out.message(2, value)
                .varint(1, v.version().value())
                .bytes(2, v.bytes())
                .toByteArray();
    }

    static Stored decodeStored(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        in.expect(in.message(1) == bytes.length);
        long version = in.varint(1);
        return in.matched() ? new Stored(Index.of(version)) : null;
    }

    /** Encodes a snapshot record. */
    static byte[] encodeKept(String name, Value v) {
        if (!isPlain(name, v)) return null;
        Payload key = Payload.utf8(name);
        int size =
                delimitedBytes(key.size())
                        + varintBytes(v.version().value())
                        + delimitedBytes(v.bytes().size());
        return new FieldWriter(size)
                .bytes(1, key)
                .varint(2, v.version().value())
                .bytes(3, v.bytes())
                .toByteArray();
    }

    static Map.Entry<String, Value> decodeKept(byte[] record) {
        FieldReader in = new FieldReader(record);
        String key = in.ascii(1);
        long version = in.varint(2);
        Payload value = in.bytes(3);
        return in.matched()
                ? Map.entry(key, new Value(Index.of(version), Payload.wrap(value.toByteArray())))
                : null;
    }

    /** Protocol Buffers leave out fields that are zero or empty. */
    private static boolean isPlain(String key, Value v) {
        return !key.isEmpty() && v.version().value() > 0 && v.bytes().size() > 0;
    }
}
