package io.ringfence.internal.config;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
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
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/** Observes how much of this JVM's heap remains in use after each garbage collection. */
public final class Heap {
    /**
     * The result of a collection.
     *
     * @param complete whether it looked at the whole heap, and so left little garbage
     */
    record Collected(long leftBytes, boolean complete) {}

    /**
     * These collectors stand for the pauses of a concurrent cycle, which free little or nothing.
     */
    private static final Pattern PAUSES = Pattern.compile(".* Pauses|G1 Concurrent GC");

    private static final Pattern YOUNG =
            Pattern.compile("G1 Young Generation|Copy|PS Scavenge|ZGC Minor Cycles");

    private static final Heap INSTANCE = createAndSubscribe();

    private final long maxBytes = Runtime.getRuntime().maxMemory();
    private final Set<String> pools =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .map(MemoryPoolMXBean::getName)
                    .collect(Collectors.toSet());
    private final List<Consumer<Collected>> listeners = new CopyOnWriteArrayList<>();
    private volatile long usedBytes;

    private Heap() {}

    public static Heap ofThisJvm() {
        return INSTANCE;
    }

    private static Heap createAndSubscribe() {
        Heap heap = new Heap();
        for (GarbageCollectorMXBean each : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (each instanceof NotificationEmitter collector) {
                collector.addNotificationListener((n, o) -> heap.onNotified(n), null, null);
            }
        }
        return heap;
    }

    private void onNotified(Notification notification) {
        if (!notification
                .getType()
                .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) return;
        GarbageCollectionNotificationInfo info =
                GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
        if (PAUSES.matcher(info.getGcName()).matches()) return;
        Collected collected = new Collected(left(info.getGcInfo()), isComplete(info.getGcName()));
        usedBytes = collected.leftBytes();
        for (Consumer<Collected> listener : listeners) listener.accept(collected);
    }

    private long left(GcInfo collection) {
        Map<String, MemoryUsage> left = collection.getMemoryUsageAfterGc();
        long bytes = 0;
        for (String pool : pools) bytes += left.get(pool).getUsed();
        return bytes;
    }

    private static boolean isComplete(String collector) {
        return !PAUSES.matcher(collector).matches() && !YOUNG.matcher(collector).matches();
    }

    /** Requests a full collection, and blocks until it has ended. The JVM may do less. */
    Collected collect() {
        // A JVM also skips a collection while native code holds an array.
        for (int attempt = 0; attempt < 2; attempt++) {
            long before = completeCollections();
            System.gc();
            Runtime runtime = Runtime.getRuntime();
            long bytes = runtime.totalMemory() - runtime.freeMemory();
            if (completeCollections() > before) return new Collected(bytes, true);
        }
        return new Collected(usedBytes, false);
    }

    private static long completeCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> isComplete(collector.getName()))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** In use after the last collection; 0 before the first one. */
    long leftBytes() {
        return usedBytes;
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** The bytes free after the last collection; the entire heap before the first one. */
    public long freeBytes() {
        return Math.max(0, maxBytes - usedBytes);
    }

    /** In use after the last collection; in use now, if no collection has reported a figure. */
    public long usedBytes() {
        long collected = usedBytes;
        Runtime runtime = Runtime.getRuntime();
        return collected > 0 ? collected : runtime.totalMemory() - runtime.freeMemory();
    }

    /** The listener is called after each collection, on a thread of the JVM. It must not block. */
    void subscribe(Consumer<Collected> listener) {
        listeners.add(listener);
    }

    void unsubscribe(Consumer<Collected> listener) {
        listeners.remove(listener);
    }
}
