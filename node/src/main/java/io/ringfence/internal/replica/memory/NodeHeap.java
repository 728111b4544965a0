package io.ringfence.internal.replica.memory;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.javadsl.Adapter;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * The live heap of a node, and its level (ADR 0062). It requests the collections that {@link
 * HeapMeasure} wants on a thread that exists only while one is due. No method blocks. Thread-safe.
 */
public final class NodeHeap implements Extension {
    private static final FactoryId<NodeHeap> ID = new FactoryId<>(NodeHeap::startOn);
    private static final long THREAD_IDLE_SECONDS = 10;

    /** A snapshot may end between a collection and its report, so a loan counts for this long. */
    private static final long LOAN_MILLIS = 5_000;

    /** A cache that grows beyond its share while the heap has room below its first mark. */
    public interface Borrower {
        long borrowedBytes();

        /** It may grow by that much. */
        void lend(long spareBytes);

        /** It has to shrink to its share at once. */
        void giveBack();
    }

    private record Loan(long bytes, long atMillis) {}

    private final Heap heap = Heap.ofThisJvm();
    private final Consumer<Heap.Collected> listener = this::onCollected;
    private final long originNanos = System.nanoTime();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, w -> DaemonThreads.named("ringfence-heap", w));
    private final HeapLog log = new HeapLog(LoggerFactory.getLogger(NodeHeap.class));
    private final HeapMarks marks;
    private final HeapMeasure measure;

    /** The bytes that were accepted, and that the measure does not know of yet. */
    private final AtomicLong acceptedBytes = new AtomicLong();

    /** The largest recent one. */
    private volatile Loan loan = new Loan(0, 0);

    private volatile long slackBytes;
    private volatile HeapReading reading;
    private final List<Borrower> borrowers = new ArrayList<>();
    private Future<?> timer;
    private long timerAtMillis = HeapMeasure.NEVER;
    private boolean collecting;
    private boolean stopped;

    NodeHeap(int fullPercent) {
        this.marks = HeapMarks.ofPercent(fullPercent, heap.maxBytes());
        this.measure = new HeapMeasure(marks);
        this.reading = measure.reading();
        thread.setKeepAliveTime(THREAD_IDLE_SECONDS, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setRemoveOnCancelPolicy(true);
    }

    public static NodeHeap of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** The last measurement. As cheap as reading a field. */
    public HeapReading reading() {
        return reading;
    }

    public HeapLevel level() {
        return reading.level();
    }

    /** Whether the node should free the memory that it can do without. */
    public boolean isGivingBack() {
        return level().isAtLeast(HeapLevel.GIVING_BACK);
    }

    /** See {@link HeapMarks#spareBytes}. */
    public long spareBytes() {
        return marks.spareBytes(heap.leftBytes());
    }

    /** Each replica reports the entries that it appends, which count until the next collection. */
    public void accepted(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) bytes += entry.sizeBytes();
        accepted(bytes);
    }

    void accepted(long bytes) {
        if (acceptedBytes.addAndGet(bytes) > slackBytes) report();
    }

    /** Each replica reports what all logs would have borrowed if they were like its own. */
    public void borrowed(long bytes) {
        if (bytes > 0 && bytes >= borrowedBytes(0)) loan = new Loan(bytes, nowMillis());
    }

    public synchronized void lendTo(Borrower cache) {
        borrowers.add(cache);
        lend(heap.leftBytes());
    }

    /** Garbage may hide room, so a cache that finds none only stops growing. */
    private void lend(long usedBytes) {
        if (level() != HeapLevel.ROOM) return;
        long spareBytes = Math.max(0, marks.lendingBytes() - usedBytes);
        borrowers.forEach(each -> each.lend(spareBytes / borrowers.size()));
    }

    private long allLoansBytes(long pauseMillis) {
        return borrowedBytes(pauseMillis)
                + borrowers.stream().mapToLong(Borrower::borrowedBytes).sum();
    }

    private long borrowedBytes(long pauseMillis) {
        Loan last = loan;
        return nowMillis() - pauseMillis - last.atMillis() > LOAN_MILLIS ? 0 : last.bytes();
    }

    /** A replica has rebuilt its state from a snapshot and entries of that size. */
    public void restored(long bytes) {
        acceptedBytes.addAndGet(bytes / 2);
        confirmSuspicion();
    }

    /** If the node may be full without knowing it, it measures at once, whatever that costs. */
    public synchronized void confirmSuspicion() {
        if (stopped) return;
        measure.accepted(acceptedBytes.getAndSet(0), nowMillis());
        measure.requireIfSuspected();
        publish();
    }

    /** See {@link HeapMeasure#unmeasuredBytes}. */
    public synchronized long unmeasuredBytes() {
        return measure.unmeasuredBytes();
    }

    /** See {@link HeapMeasure#watch}. */
    public synchronized void watch(boolean watched) {
        measure.watch(watched);
        publish();
    }

    /** Memory was freed, for example by a snapshot. A full node soon measures again. */
    public void freed() {
        report();
    }

    /**
     * For tests: takes that share of the heap as the result of a full collection. From then on the
     * node ignores the real heap.
     */
    public synchronized void assumePercent(int percent) {
        stop();
        measure.collectedFully(marks.maxBytes() / 100 * percent, nowMillis());
        publish();
    }

    synchronized void start() {
        if (marks.isOn()) warnIfUnmeasured(heap.ignoresRequests());
        heap.subscribe(listener);
        measure.collectedPartly(heap.leftBytes(), nowMillis());
        publish();
    }

    synchronized void stop() {
        stopped = true;
        heap.unsubscribe(listener);
        thread.shutdownNow();
    }

    private synchronized void report() {
        measure.accepted(acceptedBytes.getAndSet(0), nowMillis());
        publish();
    }

    private synchronized void onCollected(Heap.Collected collected) {
        if (stopped) return;
        if (acceptedBytes.getAndSet(0) > 0) measure.accepted(0, nowMillis());
        measure.borrowed(allLoansBytes(0));
        if (collected.complete()) measure.collectedFully(collected.leftBytes(), nowMillis());
        else measure.collectedPartly(collected.leftBytes(), nowMillis());
        publish();
        lend(collected.leftBytes());
    }

    private void publish() {
        reading = measure.reading();
        if (level() != HeapLevel.ROOM) borrowers.forEach(Borrower::giveBack);
        if (!measure.isPassing() || log.hasWarned()) log.measured(reading, nowMillis());
        slackBytes = stopped ? Long.MAX_VALUE : measure.slackBytes();
        long dueAtMillis = measure.dueAtMillis();
        if (stopped || collecting || dueAtMillis == timerAtMillis) return;
        if (timer != null) timer.cancel(false);
        timerAtMillis = dueAtMillis;
        if (dueAtMillis == HeapMeasure.NEVER) return;
        timer = thread.schedule(this::collect, dueAtMillis - nowMillis(), TimeUnit.MILLISECONDS);
    }

    private void collect() {
        HeapLevel before;
        synchronized (this) {
            timerAtMillis = HeapMeasure.NEVER;
            collecting = !stopped && measure.dueAtMillis() <= nowMillis();
            if (!collecting) {
                publish();
                return;
            }
            before = level();
            acceptedBytes.set(0);
        }
        long begunMillis = nowMillis();
        Heap.Collected result = new Heap.Collected(heap.leftBytes(), false);
        try {
            result = heap.collect();
        } finally {
            // A leader may be waiting for the result, also if this thread ran out of memory.
            onRequested(before, result, nowMillis() - begunMillis);
        }
    }

    private synchronized void onRequested(
            HeapLevel before, Heap.Collected result, long tookMillis) {
        collecting = false;
        if (stopped) return;
        boolean skipped = !result.complete() && heap.isSupported() && !heap.ignoresRequests();
        if (!skipped || !measure.skipped(nowMillis())) {
            warnIfUnmeasured(!result.complete());
            measure.borrowed(allLoansBytes(tookMillis));
            measure.requested(before, result, tookMillis, nowMillis());
        }
        publish();
    }

    private void warnIfUnmeasured(boolean ignored) {
        if (!heap.isSupported()) log.unsupported();
        else if (ignored) log.ignored();
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos);
    }

    private static NodeHeap startOn(ActorSystem<?> system) {
        NodeHeap heap = new NodeHeap(Settings.of(system).heapFullPercent());
        Adapter.toClassic(system).registerOnTermination(heap::stop);
        heap.start();
        return heap;
    }
}
