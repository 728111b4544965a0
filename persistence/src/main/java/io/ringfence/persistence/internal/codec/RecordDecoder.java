package io.ringfence.persistence.internal.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.protocol.internal.values.Invariants;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;

/** Decodes bytes to a value, or throws a {@link CorruptRecord}. */
final class RecordDecoder {
    private RecordDecoder() {}

    /** Decodes {@code bytes[from..]}. The result shares the array, so do not modify it. */
    static <P extends Message, T> T decode(
            String format, Parser<P> parser, byte[] bytes, int from, Function<P, T> toValue) {
        P record = parse(format, parser, bytes, from);
        try {
            return toValue.apply(record);
        } catch (CorruptRecord part) {
            throw new CorruptRecord(format + kind(record), part.wrong(), part);
        } catch (IllegalArgumentException | ArithmeticException | Invariants.Violation e) {
            throw new CorruptRecord(format + kind(record), e.getMessage(), e);
        }
    }

    /** The manifest for the type of a value. */
    static <T> String manifest(Map<Class<? extends T>, String> manifests, T value) {
        String manifest = manifests.get(value.getClass());
        if (manifest != null) return manifest;
        throw new IllegalArgumentException("a local message cannot be serialized: " + value);
    }

    /** Rejects a record whose kind or version differs from its manifest. */
    static void checkManifest(String declared, String actual) {
        if (!declared.equals(actual)) throw new CorruptRecord(declared, "it holds " + actual);
    }

    private static <P extends Message> P parse(
            String format, Parser<P> parser, byte[] bytes, int from) {
        try {
            CodedInputStream in =
                    UnsafeByteOperations.unsafeWrap(bytes, from, bytes.length - from)
                            .newCodedInput();
            in.enableAliasing(true);
            P record = parser.parseFrom(in);
            in.checkLastTagWas(0);
            return record;
        } catch (IOException e) {
            throw new CorruptRecord(format, e.getMessage(), e);
        }
    }

    /** The name of the innermost kind that is set, for error messages. */
    private static String kind(Message record) {
        for (OneofDescriptor oneof : record.getDescriptorForType().getRealOneofs()) {
            FieldDescriptor set = record.getOneofFieldDescriptor(oneof);
            if (set == null || set.getJavaType() != FieldDescriptor.JavaType.MESSAGE) continue;
            String inner = kind((Message) record.getField(set));
            return inner.isEmpty() ? ":" + set.getMessageType().getName() : inner;
        }
        return "";
    }
}
