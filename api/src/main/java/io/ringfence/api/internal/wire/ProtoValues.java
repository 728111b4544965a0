package io.ringfence.api.internal.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.api.internal.proto.CommonProto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;

/** Converts the values that several formats share to and from Protocol Buffers. */
public final class ProtoValues {
    private ProtoValues() {}

    /** Throws {@link IllegalArgumentException} for a missing field, instead of using a default. */
    public static void present(boolean all) {
        if (!all) throw new IllegalArgumentException("a field is missing");
    }

    /**
     * @param problem the start of the message of the {@link IllegalArgumentException} for malformed
     *     bytes. Sessions may store that message, so it must not change
     */
    public static <T> T parse(Parser<T> parser, byte[] bytes, String problem) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(problem + ": " + e.getMessage(), e);
        }
    }

    /** Shares the payload's immutable bytes. */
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
