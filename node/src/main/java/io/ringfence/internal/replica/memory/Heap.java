package io.ringfence.internal.replica.memory;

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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.JMRuntimeException;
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

    /** What a collector's own collections leave. The names in lower case are OpenJ9's. */
    enum Kind {
        /** Old garbage. */
        YOUNG,
        /** Only live objects. */
        FULL,
        /** What the application has allocated meanwhile, and garbage for the next cycle. */
        CONCURRENT,
        UNKNOWN;

        static Kind of(String collector) {
            return switch (collector) {
                case "G1 Young Generation", "Copy", "PS Scavenge", "ZGC Minor Cycles" -> YOUNG;
                case "scavenge", "partial gc" -> YOUNG;
                case G1, "MarkSweepCompact", "PS MarkSweep" -> FULL;
                case SHENANDOAH, "ZGC Cycles", "ZGC Major Cycles" -> CONCURRENT;
                case "global", "global garbage collect" -> CONCURRENT;
                default -> UNKNOWN;
            };
        }
    }

    private static final String G1 = "G1 Old Generation";
    private static final String SHENANDOAH = "Shenandoah Cycles";
    private static final int CYCLES_MAX = 4;

    /** How often Shenandoah's regions are read in the time of two cycles, to find them marked. */
    private static final int READS_MAX = 16;

    /** A difference of less than the heap divided by this is not worth another measurement. */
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
    private final List<String> names =
            collectors.stream().map(GarbageCollectorMXBean::getName).toList();
    private final NotificationListener notified = (notification, none) -> onNotified(notification);
    private final List<Consumer<Collected>> listeners = new CopyOnWriteArrayList<>();
    private volatile long usedBytes;
    private volatile Collected last = new Collected(0, false);
    private volatile Collected lastComplete = last;

    /** Each collector's count after the last request. */
    private volatile Map<String, Long> measuredUpTo = Map.of();

    /** What the regions wasted when they were last read, and the bytes in use at that time. */
    private volatile long wasteBytes;

    private volatile long readAtBytes;
    private volatile boolean unreadable;

    private Heap() {}

    public static Heap ofThisJvm() {
        return INSTANCE;
    }

    /** False for an unknown collector, and once the regions of a known one could not be read. */
    boolean isSupported() {
        return !unreadable && names.stream().noneMatch(name -> Kind.of(name) == Kind.UNKNOWN);
    }

    /** Whether the JVM's options keep it from a full collection on request. */
    boolean ignoresRequests() {
        List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
        Predicate<String> on =
                flag -> options.lastIndexOf("-XX:+" + flag) > options.lastIndexOf("-XX:-" + flag);
        return on.test("DisableExplicitGC")
                || options.contains("-Xdisableexplicitgc")
                || (names.contains(G1) && on.test("ExplicitGCInvokesConcurrent"));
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
        boolean complete = Kind.of(name) == Kind.FULL;
        long bytes = withWaste(left(info.getGcInfo()), complete);
        Collected collected = noted(new Collected(bytes, complete));
        for (Consumer<Collected> listener : listeners) listener.accept(collected);
    }

    /**
     * G1 counts the unused ends of its regions, except for those that a full collection leaves.
     * Shenandoah never counts them. Reading them after each collection would cost too much.
     */
    private long withWaste(long bytes, boolean complete) {
        boolean changed = Math.abs(bytes - readAtBytes) > maxBytes / 20;
        boolean grows = names.contains(SHENANDOAH) && bytes > maxBytes / 5;
        boolean matters = grows || wasteBytes > maxBytes / FREED_DIVISOR;
        if ((complete && names.contains(G1)) || (changed && matters)) {
            readAtBytes = bytes;
            regions();
        }
        return Math.min(maxBytes, bytes + wasteBytes);
    }

    private Optional<HeapRegions> regions() {
        try {
            HeapRegions regions = HeapRegions.read();
            wasteBytes = regions.wasteBytes();
            return Optional.of(regions);
        } catch (JMException | JMRuntimeException e) {
            unreadable = true;
            return Optional.empty();
        }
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
        boolean concurrent = names.stream().anyMatch(name -> name.endsWith(" Cycles"));
        long before = fullCollections();
        long bytes = concurrent ? runCycles() : runPause();
        if (fullCollections() == before) return new Collected(usedBytes, false);
        measuredUpTo =
                collectors.stream()
                        .collect(
                                Collectors.toMap(
                                        GarbageCollectorMXBean::getName,
                                        GarbageCollectorMXBean::getCollectionCount));
        return noted(new Collected(concurrent ? bytes : withWaste(bytes, true), true));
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
        return lastFullCollection().map(this::left).orElseGet(Heap::usedNowBytes);
    }

    private Optional<GcInfo> lastFullCollection() {
        for (GarbageCollectorMXBean each : collectors) {
            if (Kind.of(each.getName()) == Kind.YOUNG) continue;
            if (each instanceof com.sun.management.GarbageCollectorMXBean collector) {
                return Optional.ofNullable(collector.getLastGcInfo());
            }
        }
        return Optional.empty();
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
            bytes = Math.min(before, names.contains(SHENANDOAH) ? runShenandoah() : runZgc());
            if (before - bytes < maxBytes / FREED_DIVISOR) break;
        }
        return bytes;
    }

    /** Its cycles leave much garbage in place, so only its marking tells what is live. */
    private long runShenandoah() {
        long begunNanos = System.nanoTime();
        System.gc();
        long intervalNanos = 2 * (System.nanoTime() - begunNanos) / READS_MAX;
        long bytes = maxBytes;
        for (int read = 0; read < READS_MAX; read++) {
            Optional<HeapRegions> regions = regions();
            if (regions.isEmpty()) return usedNowBytes();
            bytes = Math.min(bytes, regions.get().liveBytes());
            if (regions.get().marked()) break;
            LockSupport.parkNanos(intervalNanos);
        }
        return bytes;
    }

    /** What is allocated during a cycle survives it, and is mostly garbage. */
    private long runZgc() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] ids = threads.getAllThreadIds();
        long begunNanos = System.nanoTime();
        long[] before = threads.getThreadAllocatedBytes(ids);
        System.gc();
        long[] after = threads.getThreadAllocatedBytes(ids);
        double tookMillis = (System.nanoTime() - begunNanos) / 1e6;
        GcInfo cycle = lastFullCollection().orElse(null);
        if (cycle == null) return maxBytes;
        // With generations, a requested cycle first promotes all live objects.
        MemoryUsage old = cycle.getMemoryUsageAfterGc().get("ZGC Old Generation");
        if (old != null) return old.getUsed();
        long allocated = 0;
        // The figure of a thread that has ended is negative.
        for (int i = 0; i < ids.length; i++) allocated += Math.max(0, after[i] - before[i]);
        // The request may also have waited for other cycles, which freed their part.
        double share = Math.min(1, cycle.getDuration() / tookMillis);
        return Math.max(0, left(cycle) - (long) (share * allocated));
    }

    private long fullCollections() {
        return collectors.stream()
                .filter(collector -> Kind.of(collector.getName()) != Kind.YOUNG)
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
