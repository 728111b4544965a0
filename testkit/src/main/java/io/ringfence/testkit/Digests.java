package io.ringfence.testkit;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.codec.JsonSnapshots;
import io.ringfence.api.internal.codec.MappedSnapshots;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;

/** Digests for comparing snapshots and replies. */
final class Digests {
    private Digests() {}

    /** The snapshot records of the state, at that state machine version. */
    static <S> List<byte[]> records(SnapshotCodec<S> codec, S state, int version) {
        List<byte[]> records = new ArrayList<>();
        Iterator<byte[]> encoded = encode(codec, state, version);
        while (encoded.hasNext()) records.add(encoded.next().clone());
        return records;
    }

    /** The default JSON would otherwise start a thread for each of many thousand small states. */
    private static <S> Iterator<byte[]> encode(SnapshotCodec<S> codec, S state, int version) {
        if (codec instanceof MappedSnapshots<S, ?> mapped) {
            return encodePart(mapped, state, version);
        }
        if (codec instanceof JsonSnapshots<S> json) return json.encodeSmall(state, version);
        return codec.encode(state, version);
    }

    private static <S, T> Iterator<byte[]> encodePart(
            MappedSnapshots<S, T> codec, S state, int version) {
        return encode(codec.codec(), codec.stored().apply(state), version);
    }

    /** SHA-256 in hexadecimal. It includes the lengths, so record boundaries matter. */
    static String of(List<byte[]> records) {
        MessageDigest digest = sha256();
        for (byte[] each : records) {
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, each.length));
            digest.update(each);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }
}
