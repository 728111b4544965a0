package io.ringfence.benchmarks.ringfence;

import io.ringfence.api.internal.Partition;
import io.ringfence.benchmarks.load.RandomValues;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.persistence.internal.codec.SessionCodec;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.session.Sessions;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Generates a backup of {@link Value}s, which is many times faster than a write to each entity.
 *
 * @param format 4 for any build since that data format. With a later one the backup is frozen, for
 *     a restore into several partitions, which writes segments at once
 */
record EntitiesBackup(int keys, int valueBytes, int format) {
    private static final String PARTITION = Partition.name(EventMap.GROUP, 0);
    private static final int PAGE_BYTES = 8 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    /** Generates the records twice, because the header before them has their digest. */
    void write(Path directory) throws IOException {
        MessageDigest sha256 = sha256();
        long bytes = records(new DigestOutputStream(OutputStream.nullOutputStream(), sha256));
        byte[] digest = sha256.digest();
        Path file = Files.createDirectories(directory).resolve(PARTITION + ".backup");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
            out.write(header(digest, bytes).encode());
            records(out);
        }
        Files.writeString(
                directory.resolve("manifest.json"),
                "{\"group\":\"%s\",\"sha256\":[\"%s\"]}"
                        .formatted(EventMap.GROUP, HexFormat.of().formatHex(digest)));
    }

    private BackupHeader header(byte[] digest, long bytes) {
        long nowMillis = System.currentTimeMillis();
        ByteBuffer content = ByteBuffer.allocate(digest.length + Long.BYTES + Integer.BYTES);
        return new BackupHeader(
                PARTITION,
                new Founding(
                        new GroupId(PARTITION, "generated"),
                        Term.of(1),
                        new TreeMap<>(Map.of(ReplicaId.of("r0"), Incarnation.first("generated"))),
                        EntryId.ZERO),
                new Snapshot(
                        new LogPosition(
                                EntryId.of(1, 1),
                                nowMillis,
                                0,
                                List.of(),
                                Optional.empty(),
                                1,
                                List.of(),
                                format,
                                0),
                        Digest.of(digest),
                        Digest.NONE,
                        Digest.of(content.put(digest).putLong(bytes).putInt(CHUNK_BYTES).array()),
                        (int) ((bytes - 1) / CHUNK_BYTES) + 1,
                        bytes));
    }

    /** Writes the count of changes, and then the pages. Returns their size. */
    private long records(OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(target);
        if (format == 4) out.writeBytes("ringfence snapshot 1\n");
        else writeFrozenHead(out);
        long bytes = out.size();
        ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
        bytes += flush(page.put((byte) 1).putLong(keys), out);
        RandomValues values = new RandomValues(valueBytes);
        int key = 0;
        for (int written = 0; written < keys; written++) {
            byte[] id = ("value/k" + key).getBytes(StandardCharsets.UTF_8);
            byte[] state =
                    ("{\"value\":\"" + RingfenceEventsPeer.text(values.next()) + "\"}")
                            .getBytes(StandardCharsets.UTF_8);
            byte[] value = Frames.join(state);
            int size =
                    varintBytes(id.length) + varintBytes(value.length) + id.length + value.length;
            if (page.remaining() < size) bytes += flush(page, out);
            putVarint(page, id.length);
            putVarint(page, value.length);
            page.put(id).put(value);
            key = nextAsText(key, keys);
        }
        return bytes + flush(page, out);
    }

    private static void writeFrozenHead(DataOutputStream out) throws IOException {
        out.writeBytes("ringfence snapshot 3\n");
        List<byte[]> records = new ArrayList<>();
        SessionCodec.encode(Sessions.NONE).forEachRemaining(records::add);
        PendingEffects frozen =
                PendingEffects.NONE.withWritten(
                        Freeze.START.outbox(), new EventId(EntryId.of(1, 1), 0));
        EffectsCodec.encode(frozen).forEach(part -> part.forEachRemaining(records::add));
        for (byte[] record : records) flush(ByteBuffer.wrap(record).position(record.length), out);
    }

    /** No length exceeds a page. */
    private static int varintBytes(int length) {
        return length < 128 ? 1 : 2;
    }

    private static void putVarint(ByteBuffer page, int length) {
        if (length >= 128) page.put((byte) (length | 128));
        page.put((byte) (length < 128 ? length : length >> 7));
    }

    private static int flush(ByteBuffer record, DataOutputStream out) throws IOException {
        int size = record.position();
        out.writeInt(size);
        out.write(record.array(), 0, size);
        record.clear();
        return Integer.BYTES + size;
    }

    /** Of the numbers below the limit, the next in the order of their digits: 0, 1, 10, 100, 11. */
    private static int nextAsText(int number, int limit) {
        if (number > 0 && number * 10L < limit) return number * 10;
        int prefix = number;
        while (prefix > 0 && (prefix % 10 == 9 || prefix + 1 == limit)) prefix /= 10;
        return prefix + 1;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
