package io.ringfence.api.internal.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.api.internal.proto.CommonProto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;

/** Values that several formats contain, as Protocol Buffers and back. */
public final class ProtoValues {
    private ProtoValues() {}

    /**
     * A missing field is an error, never the default.
     *
     * @throws IllegalArgumentException when not all are there
     */
    public static void present(boolean all) {
        if (!all) throw new IllegalArgumentException("a field is missing");
    }

    /** Shares the payload's bytes, which nobody changes. */
    public static ByteString bytes(Payload payload) {
        return UnsafeByteOperations.unsafeWrap(payload.buffer());
    }

    public static Payload payload(ByteString bytes) {
        return Payload.wrap(bytes.toByteArray());
    }

    public static CommonProto.EntryId record(EntryId id) {
        return CommonProto.EntryId.newBuilder()
                .setEpoch(id.epoch().value())
                .setIndex(id.index().value())
                .build();
    }

    public static EntryId entryId(CommonProto.EntryId record) {
        present(record.hasEpoch() && record.hasIndex());
        return EntryId.of(record.getEpoch(), record.getIndex());
    }
}
