package io.ringfence.internal.replica.entity.store;

import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.levels.MergedRuns;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.entity.levels.SegmentSource;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.BackupRecords;
import io.ringfence.persistence.internal.snapshot.RecordStream;
import io.ringfence.protocol.internal.effects.FeedStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.security.DigestInputStream;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The entities in a backup file. In data format 4 they are the records of its snapshot. From format
 * 5 on those records list segments, whose bytes follow. The methods block.
 */
public final class EntityBackup {
    private EntityBackup() {}

    /**
     * Reads all that follows the header of any backup.
     *
     * @throws EOFException if the end is missing
     * @return false if the bytes are not those that the header describes
     */
    public static boolean verify(BackupHeader header, InputStream in) throws IOException {
        DigestInputStream digested = new DigestInputStream(in, RecordStream.sha256());
        try {
            List<Segment> segments = List.of();
            if (header.snapshot().segmented()) {
                Iterator<byte[]> records =
                        BackupRecords.read(
                                        new DataInputStream(digested), header.chunks(), bytes -> {})
                                .state();
                segments = SegmentLayout.read(EntityPages.first(records), records).segments();
            } else {
                digested.transferTo(OutputStream.nullOutputStream());
            }
            String digest = HexFormat.of().formatHex(digested.getMessageDigest().digest());
            if (!digest.equals(header.chunks().digest())) return false;
            for (Segment each : segments) if (!each.matches(in)) return false;
            return in.read() < 0;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RuntimeException unreadable) {
            // The head is decoded before its digest is known.
            return false;
        }
    }

    /**
     * The entries of one backup, without deletions.
     *
     * @param count of the changes that led to them
     * @param feed reads the records of one of its streams
     */
    public record Entries(long count, Run run, Function<FeedStream, Iterator<FeedRecord>> feed) {
        Entries(long count, Run run) {
            this(count, run, any -> Collections.emptyIterator());
        }
    }

    /**
     * @param records those of the snapshot's state
     * @param segmentsAt the offset in the file at which its segments start
     * @param progress receives the size of each part of a segment that was read
     */
    public static Entries read(
            Iterator<byte[]> records,
            RandomAccessFile file,
            long segmentsAt,
            LongConsumer progress) {
        byte[] first = EntityPages.first(records);
        if (!SegmentLayout.startsWith(first)) {
            return new Entries(EntityPages.count(first), EntityPages.entries(records));
        }
        SegmentLayout layout = SegmentLayout.read(first, records);
        Map<Segment, Long> offsets = new HashMap<>();
        long next = segmentsAt;
        for (Segment each : layout.segments()) {
            offsets.put(each, next);
            next += each.bytes();
        }
        SegmentSource source =
                (segment, offset, into, length) -> {
                    file.seek(offsets.get(segment) + offset);
                    file.readFully(into, 0, length);
                    progress.accept(length);
                };
        return new Entries(
                layout.count(),
                layout.from(Frames.NONE, source).withoutDeletions(),
                stream -> layout.feed().after(stream, stream.floor(), source));
    }

    private static String ownerOf(Cursor entry) {
        if (StoredTimers.isTimer(entry)) return EntityIds.ownerOf(StoredTimers.timer(entry).key());
        return IdempotencyRecord.is(entry) ? IdempotencyRecord.ownerOf(entry) : entry.id();
    }

    /**
     * The entities with the wanted ids, their timers and their idempotency keys. No id is in two of
     * the backups.
     */
    public static Entries merge(List<Entries> backups, Predicate<String> wanted) {
        Predicate<Cursor> owned = each -> wanted.test(ownerOf(each));
        return new Entries(
                backups.stream().mapToLong(Entries::count).max().orElse(0),
                MergedRuns.of(backups.stream().map(each -> each.run().filter(owned)).toList()));
    }
}
