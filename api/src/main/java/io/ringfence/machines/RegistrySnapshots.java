package io.ringfence.machines;

import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.Iterator;
import java.util.Map;

/** Snapshots of a registry: one record for each key, in key order. */
final class RegistrySnapshots implements SnapshotCodec<KeyTree> {
    @Override
    public Iterator<byte[]> encode(KeyTree state) {
        Iterator<Map.Entry<String, Value>> entries = state.entrySet().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public byte[] next() {
                return record(entries.next());
            }
        };
    }

    private static byte[] record(Map.Entry<String, Value> entry) {
        Value value = entry.getValue();
        byte[] plain = PlainRecords.encodeKept(entry.getKey(), value);
        if (plain != null) return plain;
        return RegistryProto.Kept.newBuilder()
                .setKey(entry.getKey())
                .setVersion(value.version().value())
                .setValue(UnsafeByteOperations.unsafeWrap(value.bytes().buffer()))
                .build()
                .toByteArray();
    }

    @Override
    public KeyTree decode(Iterator<byte[]> records) {
        KeyTree.Builder state = new KeyTree.Builder();
        while (records.hasNext()) add(state, records.next());
        return state.build();
    }

    @Override
    public void verify(KeyTree state, Iterator<byte[]> records) {
        RecordCheck check = new RecordCheck(records);
        check.entries("the key", state, RegistrySnapshots::entry);
        check.end();
    }

    static void add(KeyTree.Builder state, byte[] record) {
        Map.Entry<String, Value> entry = entry(record);
        state.add(entry.getKey(), entry.getValue());
    }

    static Map.Entry<String, Value> entry(byte[] record) {
        Map.Entry<String, Value> plain = PlainRecords.decodeKept(record);
        if (plain != null) return plain;
        RegistryProto.Kept kept =
                ProtoValues.parse(RegistryProto.Kept.parser(), record, "no key of a registry");
        Payload bytes = Payload.wrap(kept.getValue().toByteArray());
        return Map.entry(kept.getKey(), new Value(Index.of(kept.getVersion()), bytes));
    }
}
