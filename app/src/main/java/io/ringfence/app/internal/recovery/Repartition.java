package io.ringfence.app.internal.recovery;

import io.ringfence.api.internal.Partition;
import io.ringfence.app.internal.backup.BackupSet;
import io.ringfence.app.internal.backup.FrozenBackup;
import io.ringfence.app.internal.support.Console;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.DividedFeed;
import io.ringfence.internal.replica.entity.store.EntityBackup;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.BackupRecords;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.partition.Handover;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Streams the entities, timers and kept events of one new partition from a frozen backup into a
 * stopped node (ADR 0076). It needs none of the application's classes.
 */
final class Repartition implements AutoCloseable {
    private static final int MEGABYTE = 1_000_000;

    private final FrozenBackup backup;
    private final Partition target;
    private final String name;
    private final long totalBytes;
    private final Console.Progress progress;
    private final Map<Integer, DigestInputStream> files = new TreeMap<>();
    private final List<RandomAccessFile> segments = new ArrayList<>();
    private PendingEffects timers = PendingEffects.NONE;
    private long readBytes;

    Repartition(FrozenBackup backup, Partition target, Console console) {
        this.backup = backup;
        this.target = target;
        this.name = Partition.name(backup.set().group(), target.number());
        this.totalBytes =
                sources().mapToLong(p -> backup.headers().get(p).snapshot().bytes()).sum();
        this.progress = console.progress("MB read for " + name, totalBytes / MEGABYTE);
    }

    /** A key's former and new partitions are equal modulo each divisor of both counts. */
    private IntStream sources() {
        int former = backup.headers().size();
        int common = BigInteger.valueOf(former).gcd(BigInteger.valueOf(target.count())).intValue();
        return IntStream.range(0, former).filter(p -> p % common == target.number() % common);
    }

    private boolean owns(String id) {
        return Partition.of(id, target.count()) == target.number();
    }

    void into(StoppedNode node) throws IOException {
        LogPosition first = Handover.start(backup.positions(), System.currentTimeMillis());
        try {
            List<EntityBackup.Entries> states = new ArrayList<>();
            List<DividedFeed.Former> feeds = new ArrayList<>();
            for (int source : sources().toArray()) {
                EntityBackup.Entries entries = open(source);
                states.add(entries);
                feeds.add(new DividedFeed.Former(backup.feeds().get(source), entries.feed()));
            }
            PendingEffects effects =
                    Handover.positions(
                            timers, backup.written(), target.number(), target.count(), first.id());
            node.restore(
                    name,
                    backup.headers().get(0),
                    first,
                    effects,
                    EntityBackup.merge(states, this::owns),
                    new DividedFeed(
                            Handover.consumers(backup.feeds(), first.id()),
                            feeds,
                            this::owns,
                            first.id()));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        // The new snapshot has a digest of its own, which would hide a wrong read.
        for (var each : files.entrySet()) {
            String digest = HexFormat.of().formatHex(each.getValue().getMessageDigest().digest());
            if (!digest.equals(backup.set().digests().get(each.getKey()))) {
                throw new IOException(
                        backup.set().file(each.getKey()) + " has changed while it was read");
            }
        }
    }

    /** Takes this partition's timers from a file's head, and returns its entries. */
    private EntityBackup.Entries open(int source) throws IOException {
        DataInputStream file = backup.set().open(source);
        files.put(source, new DigestInputStream(file, BackupSet.sha256()));
        ChunkedSnapshot chunks = BackupHeader.read(file).chunks();
        SnapshotRecords records =
                BackupRecords.read(new DataInputStream(files.get(source)), chunks, this::onRead);
        for (ScheduledTimer timer : records.effects().timers()) {
            if (owns(EntityIds.ownerOf(timer.key()))) timers = timers.with(timer);
        }
        RandomAccessFile whole = new RandomAccessFile(backup.set().file(source).toFile(), "r");
        segments.add(whole);
        long segmentBytes = backup.headers().get(source).snapshot().bytes() - chunks.bytes();
        return EntityBackup.read(
                records.state(), whole, whole.length() - segmentBytes, this::onRead);
    }

    private void onRead(long bytes) {
        readBytes += bytes;
        progress.at(Math.min(readBytes, totalBytes) / MEGABYTE);
    }

    @Override
    public void close() throws IOException {
        for (DigestInputStream each : files.values()) each.close();
        for (RandomAccessFile each : segments) each.close();
    }
}
