package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The threads of a load: their pace, their stop, and the first failure among them.
 *
 * <p>With {@code -Dloads.relaxed=true} a load has its full pace only while its test waits for any
 * load, and for a moment afterwards, which is when tests inject their faults. Otherwise the load
 * would take most of the CPU time while the test waits for a JVM to start, or for a timeout.
 */
public final class Workers implements AutoCloseable {
    /** Longer than any load retries a request. */
    private static final Duration STOP = TestCluster.FORMING.plusSeconds(10);

    private static final Duration FULL_PACE_AFTER_A_WAIT = Duration.ofSeconds(1);

    /** A relaxed worker uses one of this many intervals. */
    public static final int RELAXED_INTERVALS = 6;

    /** When the test on this thread last waited for one of its loads. */
    private static final ThreadLocal<AtomicLong> AWAITED_NANOS =
            ThreadLocal.withInitial(AtomicLong::new);

    /** One step of a worker. */
    public interface Turn {
        /** Workers and their turns are both numbered from zero. */
        void take(int worker, int number);
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicLong awaitedNanos = AWAITED_NANOS.get();

    /** Runs the work once for each worker, concurrently, and fails if a worker fails. */
    public static void runOnce(int count, IntConsumer work) {
        Workers workers = new Workers();
        List<CompletableFuture<Void>> running =
                IntStream.range(0, count)
                        .mapToObj(worker -> workers.submit(() -> work.accept(worker)))
                        .toList();
        running.forEach(CompletableFuture::join);
        workers.stop();
    }

    /** Starts workers that each take one turn in each interval, until the load stops. */
    public void start(int count, Duration interval, Turn turn) {
        long intervalNanos = interval.toNanos();
        long begunNanos = System.nanoTime();
        awaitedNanos.set(begunNanos);
        for (int i = 0; i < count; i++) {
            int worker = i;
            long firstNanos = begunNanos + intervalNanos * worker / count;
            execute(() -> repeat(worker, firstNanos, intervalNanos, turn));
        }
    }

    private void repeat(int worker, long firstNanos, long intervalNanos, Turn turn) {
        long next = firstNanos;
        int number = 0;
        for (int interval = worker; ; interval++) {
            while (next - System.nanoTime() > 0) LockSupport.parkNanos(next - System.nanoTime());
            if (isStopped()) return;
            if (hasFullPace() || interval % RELAXED_INTERVALS == 0) {
                turn.take(worker, number++);
            }
            // Workers that were blocked together keep their own slots, or the load would come in
            // bursts.
            next += intervalNanos * Math.max(1, (System.nanoTime() - next) / intervalNanos);
        }
    }

    private boolean hasFullPace() {
        return !Await.RELAXED
                || System.nanoTime() - awaitedNanos.get() < FULL_PACE_AFTER_A_WAIT.toNanos();
    }

    /** Runs the work on another thread, unless the load has stopped. */
    public synchronized void execute(Runnable work) {
        if (!isStopped()) threads.execute(() -> guarded(work));
    }

    private CompletableFuture<Void> submit(Runnable work) {
        return CompletableFuture.runAsync(() -> guarded(work), threads);
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | AssertionError e) {
            failure.compareAndSet(null, e);
        }
    }

    public boolean isStopped() {
        return threads.isShutdown();
    }

    public boolean hasFailed() {
        return failure.get() != null;
    }

    /** Fails if a worker has failed. */
    public void check() {
        if (hasFailed()) throw new AssertionError("a client failed: " + failure, failure.get());
    }

    /** Waits for the condition, and fails as soon as a worker fails. */
    public void await(
            TestCluster cluster, String what, Duration atMost, BooleanSupplier condition) {
        cluster.await(
                what,
                atMost,
                () -> {
                    awaitedNanos.set(System.nanoTime());
                    return hasFailed() || condition.getAsBoolean();
                });
        check();
    }

    /** Waits until the number of completed requests has grown by that count. */
    public void awaitMore(TestCluster cluster, int count, Duration atMost, LongSupplier completed) {
        long wanted = completed.getAsLong() + count;
        await(
                cluster,
                count + " more requests are completed",
                atMost,
                () -> completed.getAsLong() >= wanted);
    }

    /** Stops the load, and fails if a worker has failed. */
    public void stop() {
        close();
        check();
    }

    /** Waits for the turns in progress. */
    @Override
    public void close() {
        synchronized (this) {
            threads.shutdown();
        }
        Await.until("the clients have stopped", STOP, threads::isTerminated);
    }
}
