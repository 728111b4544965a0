package io.ringfence.internal.memory;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.protocol.message.HeapLevel;
import io.ringfence.protocol.message.HeapReading;
import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disk that holds a node's entities, once a second while their replicas report (ADR
 * 0062). No method blocks. Thread-safe.
 */
public final class NodeDisk implements Extension {
    private static final FactoryId<NodeDisk> ID = new FactoryId<>(NodeDisk::new);
    private static final Logger LOG = LoggerFactory.getLogger(NodeDisk.class);
    private static final long INTERVAL_MILLIS = 1_000;
    private static final long REPEAT_MILLIS = 3_600_000;

    private record Reading(HeapLevel level, HeapReading.Disk disk) {}

    private final Executor blocking;
    private final DiskMeasure measure = new DiskMeasure();
    private final long originNanos = System.nanoTime();

    private volatile Reading reading = new Reading(HeapLevel.ROOM, new HeapReading.Disk("", 0, 0));
    private volatile long freeBytesMax = Long.MAX_VALUE;
    private long dueAtMillis;
    private long warnedAtMillis;

    private NodeDisk(ActorSystem<?> system) {
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    public static NodeDisk of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** A node that no longer has entities has room. */
    public synchronized HeapLevel level() {
        return nowMillis() - dueAtMillis > DiskMeasure.REPORT_MILLIS_MAX
                ? HeapLevel.ROOM
                : reading.level();
    }

    /** What a replica of entities tells its leader. As cheap as reading a field. */
    public HeapReading addTo(HeapReading heap) {
        Reading now = reading;
        return heap.with(now.level(), now.disk());
    }

    /** See {@link DiskMeasure#report}. */
    public synchronized void report(Path directory, long bytes, boolean busy) {
        measure.report(directory, bytes, busy, nowMillis());
        if (nowMillis() < dueAtMillis) return;
        dueAtMillis = Long.MAX_VALUE;
        blocking.execute(() -> measured(directory, Math.min(freeBytesMax, freeBytes(directory))));
    }

    /** For tests: the disk has no more free space than that. */
    public void assumeFreeBytes(long bytes) {
        freeBytesMax = bytes;
    }

    /** The directory may not exist yet. A file system that reports no size has no limit. */
    private static long freeBytes(Path directory) {
        for (File f = directory.toAbsolutePath().toFile(); f != null; f = f.getParentFile()) {
            if (f.exists()) return f.getTotalSpace() == 0 ? Long.MAX_VALUE : f.getUsableSpace();
        }
        return Long.MAX_VALUE;
    }

    private synchronized void measured(Path directory, long freeBytes) {
        dueAtMillis = nowMillis() + INTERVAL_MILLIS;
        HeapLevel before = reading.level();
        HeapLevel level = measure.measured(freeBytes, nowMillis());
        var disk = new HeapReading.Disk(directory.toString(), freeBytes, measure.neededBytes());
        reading = new Reading(level, disk);
        boolean again = level != HeapLevel.ROOM && nowMillis() - warnedAtMillis >= REPEAT_MILLIS;
        if (level != before || again) log(level, disk.describe());
    }

    private void log(HeapLevel level, String figures) {
        warnedAtMillis = nowMillis();
        if (level.isAtLeast(HeapLevel.FULL)) {
            LOG.error("the entities take no more data: {}. Free or enlarge that disk", figures);
        } else if (level == HeapLevel.WARNING) {
            LOG.warn(
                    "the entities are running out of room: {}. Free or enlarge that disk", figures);
        } else {
            LOG.info("the entities have room again: {}", figures);
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos);
    }
}
