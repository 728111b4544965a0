package io.ringfence.internal.replica.memory;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disk that holds a node's embedded database and its entities, while their replicas
 * report (ADR 0078). Only {@link #hasRoomFor} blocks. Thread-safe.
 */
public final class NodeDisk implements Extension {
    private static final FactoryId<NodeDisk> ID = new FactoryId<>(NodeDisk::new);
    private static final Logger LOG = LoggerFactory.getLogger(NodeDisk.class);
    private static final long INTERVAL_MILLIS_MAX = 1_000;
    private static final long INTERVAL_MILLIS_MIN = 100;

    /** A disk is measured before it can have become full at this rate. */
    private static final long FILLED_BYTES_PER_MILLI = 512 << 10;

    private static final long REPEAT_MILLIS = 3_600_000;

    /** What a snapshot leaves for the entries of deletes. */
    private static final long DELETES_BYTES = 8 << 20;

    /** Stands for a file system that reports no size. */
    private static final long UNLIMITED_BYTES = Long.MAX_VALUE / 4;

    private record Reading(DiskMeasure.Room room, HeapReading.Disk disk) {}

    private final Executor blocking;
    private final Optional<ServerUpkeep> server;
    private final DiskMeasure measure = new DiskMeasure();
    private final List<Supplier<Map<String, Long>>> backlogs = new CopyOnWriteArrayList<>();
    private final long originNanos = System.nanoTime();

    private volatile Reading reading =
            new Reading(DiskMeasure.Room.UNLIMITED, new HeapReading.Disk("", 0, 0));
    private volatile Optional<Path> entities = Optional.empty();
    private volatile long freeBytesMax = UNLIMITED_BYTES;
    private long dueAtMillis;
    private long warnedAtMillis;

    private NodeDisk(ActorSystem<?> system) {
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.server = ServerUpkeep.of(system.settings().config(), blocking);
    }

    public static NodeDisk of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Whether the node's journals and snapshots are on this disk. */
    public boolean hasDatabase() {
        return server.isPresent();
    }

    /** A node whose replicas no longer use the disk has room. */
    public synchronized HeapLevel level() {
        return nowMillis() - dueAtMillis > DiskMeasure.REPORT_MILLIS_MAX
                ? HeapLevel.ROOM
                : reading.room().level();
    }

    /** See {@link DiskMeasure.Room#logBytes}. As cheap as reading a field, like the next two. */
    public long logBytes() {
        return reading.room().logBytes();
    }

    public boolean isFull() {
        return reading.room().level().isAtLeast(HeapLevel.FULL);
    }

    /**
     * What a replica tells its leader. Without room for any entry it is lost like a replica that is
     * down, and no longer holds its group back.
     */
    public HeapReading addTo(HeapReading heap) {
        Reading now = reading;
        HeapLevel level = now.room().logBytes() == 0 ? HeapLevel.WARNING : now.room().level();
        return heap.with(level, now.disk());
    }

    /**
     * @param files the directory of the replica's entities, if it has any
     */
    public synchronized void report(String group, Optional<Path> files, DiskUse use) {
        if (files.isPresent()) entities = files;
        measure.report(group, use, nowMillis());
        if (nowMillis() < dueAtMillis) return;
        dueAtMillis = Long.MAX_VALUE;
        blocking.execute(
                () -> {
                    server.ifPresent(ServerUpkeep::measureWal);
                    measured(freeBytes());
                });
    }

    /** Takes a live view of the bytes that consumers and retentions hold, by their descriptions. */
    public void addBacklogs(Supplier<Map<String, Long>> bytes) {
        backlogs.add(bytes);
    }

    /** Whether a snapshot may write that many bytes more. A small one leaves less. Blocks. */
    public boolean hasRoomFor(long bytes) {
        return freeBytes() - reservedBytes() - Math.min(DELETES_BYTES, 8 * bytes) >= bytes;
    }

    /** For tests: the disk has no more free space than that. */
    public void assumeFreeBytes(long bytes) {
        freeBytesMax = Math.min(bytes, UNLIMITED_BYTES);
    }

    private long reservedBytes() {
        return server.map(ServerUpkeep::reservedBytes).orElse(0L);
    }

    private long freeBytes() {
        long ofServer = freeBytes(server.map(ServerUpkeep::directory));
        return Math.min(freeBytesMax, Math.min(ofServer, freeBytes(entities)));
    }

    /** The directory may not exist yet. */
    private static long freeBytes(Optional<Path> directory) {
        File f = directory.map(path -> path.toAbsolutePath().toFile()).orElse(null);
        while (f != null && !f.exists()) f = f.getParentFile();
        return f == null || f.getTotalSpace() == 0 ? UNLIMITED_BYTES : f.getUsableSpace();
    }

    private synchronized void measured(long freeBytes) {
        long reservedBytes = reservedBytes();
        DiskMeasure.Room room = measure.measured(freeBytes - reservedBytes, nowMillis());
        long safeMillis = Math.max(INTERVAL_MILLIS_MIN, room.slackBytes() / FILLED_BYTES_PER_MILLI);
        dueAtMillis = nowMillis() + Math.min(safeMillis, INTERVAL_MILLIS_MAX);
        HeapLevel before = reading.room().level();
        Path directory = server.map(ServerUpkeep::directory).or(() -> entities).orElseThrow();
        var disk =
                new HeapReading.Disk(
                        directory.toString(),
                        freeBytes,
                        room.neededBytes() + reservedBytes,
                        room.level() == HeapLevel.ROOM ? "" : largestBacklog());
        reading = new Reading(room, disk);
        server.ifPresent(own -> own.onMeasured(room, freeBytes - reservedBytes, nowMillis()));
        boolean again =
                room.level() != HeapLevel.ROOM && nowMillis() - warnedAtMillis >= REPEAT_MILLIS;
        boolean staysFull = before.isAtLeast(HeapLevel.FULL) && isFull();
        if ((room.level() != before && !staysFull) || again) log(room.level(), disk.describe());
    }

    private String largestBacklog() {
        return backlogs.stream()
                .flatMap(each -> each.get().entrySet().stream())
                .max(Map.Entry.comparingByValue())
                .filter(each -> each.getValue() >= 1 << 20)
                .map(
                        each ->
                                each.getKey()
                                        + " takes "
                                        + (each.getValue() >> 20)
                                        + " MiB (see ringfence outbox list)")
                .orElse("");
    }

    private void log(HeapLevel level, String figures) {
        warnedAtMillis = nowMillis();
        if (level.isAtLeast(HeapLevel.FULL)) {
            LOG.error(
                    "the disk takes no more data: {}. Free or enlarge it, or delete data", figures);
        } else if (level == HeapLevel.WARNING) {
            LOG.warn("the disk is running out of room: {}. Free or enlarge it", figures);
        } else {
            LOG.info("the disk has room again: {}", figures);
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos);
    }
}
