package io.ringfence.testkit;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.codec.JsonSnapshots;
import io.ringfence.api.internal.codec.MappedSnapshots;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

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
        if (codec instanceof JsonSnapshots<S> json) return json.encodeSmall(state);
        return codec.encode(state, version);
    }

    private static <S, T> Iterator<byte[]> encodePart(
            MappedSnapshots<S, T> codec, S state, int version) {
        return encode(codec.codec(), codec.stored().apply(state), version);
    }

    /**
     * Two CRCs in hexadecimal, which together are one of 64 bits. A check takes too many digests
     * for SHA-256. The lengths are included, so record boundaries matter.
     */
    static String of(List<byte[]> records) {
        long both = (crc(new CRC32C(), records) << Integer.SIZE) | crc(new CRC32(), records);
        return HexFormat.of().toHexDigits(both);
    }

    private static long crc(Checksum crc, List<byte[]> records) {
        for (byte[] each : records) {
            crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(each.length).array());
            crc.update(each);
        }
        return crc.getValue();
    }
}
