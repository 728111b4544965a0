package io.ringfence.internal.config;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/** Observes how much of this JVM's heap remains in use after each garbage collection. */
public final class Heap {
    /**
     * The result of a collection.
     *
     * @param complete whether the bytes are the live heap, with little garbage
     */
    record Collected(long leftBytes, boolean complete) {}

    /** These collectors stand for the pauses of a concurrent cycle, and have no useful figures. */
    private static final Pattern PAUSES = Pattern.compile(".* Pauses|G1 Concurrent GC");

    private static final Pattern YOUNG =
            Pattern.compile("G1 Young Generation|Copy|PS Scavenge|ZGC Minor Cycles");

    /** The application allocates during a cycle, which may also leave garbage for the next. */
    private static final Pattern CONCURRENT = Pattern.compile(".* Cycles");

    private static final int CYCLES_MAX = 4;

    /**
     * A further cycle is not worthwhile after one that freed less than the heap divided by this.
     */
    private static final int FREED_DIVISOR = 50;

    private static final Heap INSTANCE = new Heap();

    private final long maxBytes = Runtime.getRuntime().maxMemory();
    private final Set<String> pools =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .map(MemoryPoolMXBean::getName)
                    .collect(Collectors.toSet());
    private final List<GarbageCollectorMXBean> collectors =
            ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> !PAUSES.matcher(collector.getName()).matches())
                    .toList();
    private final NotificationListener notified = (notification, none) -> onNotified(notification);
    private final List<Consumer<Collected>> listeners = new CopyOnWriteArrayList<>();
    private volatile long usedBytes;
    private volatile Collected last = new Collected(0, false);
    private volatile Collected lastComplete = last;

    /** Each collector's count after the last request. */
    private volatile Map<String, Long> measuredUpTo = Map.of();

    private Heap() {}

    public static Heap ofThisJvm() {
        return INSTANCE;
    }

    /** The listener is called after each collection, on a thread of the JVM. It must not block. */
    synchronized void subscribe(Consumer<Collected> listener) {
        listeners.add(listener);
        if (listeners.size() > 1) return;
        for (GarbageCollectorMXBean each : collectors) {
            if (each instanceof NotificationEmitter collector) {
                collector.addNotificationListener(notified, null, null);
            }
        }
    }

    /** Without a listener the JVM keeps no reference to this class, and so none to its loader. */
    synchronized void unsubscribe(Consumer<Collected> listener) {
        if (!listeners.remove(listener) || !listeners.isEmpty()) return;
        for (GarbageCollectorMXBean each : collectors) {
            if (!(each instanceof NotificationEmitter collector)) continue;
            try {
                collector.removeNotificationListener(notified);
            } catch (ListenerNotFoundException e) {
                throw new AssertionError("the first subscriber has added the listener", e);
            }
        }
        usedBytes = 0;
    }

    private void onNotified(Notification notification) {
        if (!notification
                .getType()
                .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) return;
        GarbageCollectionNotificationInfo info =
                GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
        String name = info.getGcName();
        if (isOutdated(name, info.getGcInfo().getId())) return;
        long bytes = left(info.getGcInfo());
        boolean partial = YOUNG.matcher(name).matches() || CONCURRENT.matcher(name).matches();
        Collected collected = noted(new Collected(bytes, !partial));
        for (Consumer<Collected> listener : listeners) listener.accept(collected);
    }

    /** Notifications arrive late on a busy machine, and an old figure would hide recent growth. */
    private boolean isOutdated(String collector, long number) {
        return number <= measuredUpTo.getOrDefault(collector, 0L)
                || collectors.stream()
                        .filter(each -> each.getName().equals(collector))
                        .anyMatch(each -> each.getCollectionCount() > number);
    }

    /** Requests a full collection, and blocks until it has ended. The JVM may do less. */
    Collected collect() {
        boolean concurrent =
                collectors.stream().anyMatch(each -> CONCURRENT.matcher(each.getName()).matches());
        long before = fullCollections();
        long bytes = concurrent ? runCycles() : runPause();
        // A JVM also skips a collection while native code holds an array.
        if (fullCollections() == before) bytes = runPause();
        if (fullCollections() == before) return new Collected(usedBytes, false);
        measuredUpTo =
                collectors.stream()
                        .collect(
                                Collectors.toMap(
                                        GarbageCollectorMXBean::getName,
                                        GarbageCollectorMXBean::getCollectionCount));
        return noted(new Collected(bytes, true));
    }

    private Collected noted(Collected collected) {
        usedBytes = collected.leftBytes();
        last = collected;
        if (collected.complete()) lastComplete = collected;
        return collected;
    }

    /** Other threads may allocate before this one runs again, so the collector's figure counts. */
    private long runPause() {
        System.gc();
        for (GarbageCollectorMXBean each : collectors) {
            if (YOUNG.matcher(each.getName()).matches()) continue;
            if (each instanceof com.sun.management.GarbageCollectorMXBean collector) {
                GcInfo last = collector.getLastGcInfo();
                if (last != null) return left(last);
            }
        }
        return usedNowBytes();
    }

    private long left(GcInfo collection) {
        Map<String, MemoryUsage> left = collection.getMemoryUsageAfterGc();
        long bytes = 0;
        for (String pool : pools) bytes += left.get(pool).getUsed();
        return bytes;
    }

    private long runCycles() {
        long bytes = maxBytes;
        for (int cycle = 0; cycle < CYCLES_MAX; cycle++) {
            long before = bytes;
            bytes = Math.min(before, runCycle());
            if (before - bytes < maxBytes / FREED_DIVISOR) break;
        }
        return bytes;
    }

    /** What is allocated during a cycle survives it, and is mostly garbage. */
    private static long runCycle() {
        if (!(ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads)) {
            System.gc();
            return usedNowBytes();
        }
        long[] ids = threads.getAllThreadIds();
        long[] before = threads.getThreadAllocatedBytes(ids);
        System.gc();
        long[] after = threads.getThreadAllocatedBytes(ids);
        long bytes = usedNowBytes();
        // The figure of a thread that has ended is negative.
        for (int i = 0; i < ids.length; i++) bytes -= Math.max(0, after[i] - before[i]);
        return Math.max(0, bytes);
    }

    private long fullCollections() {
        return collectors.stream()
                .filter(collector -> !YOUNG.matcher(collector.getName()).matches())
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private static long usedNowBytes() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    /** The last collection; one that left nothing, before the first. */
    Collected last() {
        return last;
    }

    /** Like {@link #last}, of the collections that looked at the whole heap. */
    Collected lastComplete() {
        return lastComplete;
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** In use after the last collection; in use now, if no collection has reported a figure. */
    public long usedBytes() {
        long collected = usedBytes;
        return collected > 0 ? collected : usedNowBytes();
    }

    /** In use after the last collection; 0 before the first one. */
    long leftBytes() {
        return usedBytes;
    }
}
