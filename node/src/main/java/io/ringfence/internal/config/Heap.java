package io.ringfence.internal.config;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/** Observes how much of this JVM's heap remains in use after each garbage collection. */
public final class Heap {
    private static final Heap INSTANCE = createAndSubscribe();

    private final long maxBytes = Runtime.getRuntime().maxMemory();
    private final Set<String> pools =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .map(MemoryPoolMXBean::getName)
                    .collect(Collectors.toSet());
    private final List<LongConsumer> listeners = new CopyOnWriteArrayList<>();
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
        Map<String, MemoryUsage> left =
                GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                        .getGcInfo()
                        .getMemoryUsageAfterGc();
        long bytes = 0;
        for (String pool : pools) bytes += left.get(pool).getUsed();
        usedBytes = bytes;
        for (LongConsumer listener : listeners) listener.accept(bytes);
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

    /** Passes the bytes in use to the listener after each collection, until the JVM exits. */
    public void onCollected(LongConsumer listener) {
        listeners.add(listener);
    }
}
