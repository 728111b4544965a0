package io.ringfence.api.internal.client;

import io.ringfence.api.internal.DaemonThreads;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Completes stages in order, one at a time, in batches. When a callback blocks, a callback thread
 * continues with the next stage, and only such threads are used from then on. Thread-safe.
 */
final class CallbackQueue implements Executor {
    /** The callback threads. They stop after a second without work, and need no shutdown. */
    static final Executor THREADS =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    1,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    new DaemonThreads("ringfence-callbacks"));

    private static final ThreadLocal<CallbackQueue> CURRENT = new ThreadLocal<>();
    private static final String CALL = "a callback on an outcome";

    /** A callback that waits for this long loses its place in the order. */
    private static final long WAITING_MILLIS = 50;

    /** The limit for a runnable thread, which may be reading from a socket, or short of CPU. */
    private static final long RUNNABLE_MILLIS = 500;

    /** The limit right after a callback that blocked, because the next one often blocks too. */
    private static final long WAITING_AFTER_BLOCK_MILLIS = 1;

    private final Queue<Runnable> completions = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> last = new ConcurrentLinkedQueue<>();
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private final CallMonitor.Timer timer;
    private final CallMonitor.Observer log;
    private volatile Worker worker;
    private volatile boolean gathering;

    /**
     * Callbacks get the context class loader of the current thread.
     *
     * @param first runs the callbacks until one blocks
     */
    CallbackQueue(Executor first, CallMonitor.Timer timer, CallMonitor.Observer log) {
        this.timer = timer;
        this.log = log;
        this.worker = new Worker(first, WAITING_MILLIS);
    }

    @Override
    public void execute(Runnable completion) {
        completions.add(completion);
        if (!gathering) worker.wake();
    }

    /** Runs the task once no completion waits, including those that are added meanwhile. */
    void executeLast(Runnable task) {
        last.add(task);
        worker.wake();
    }

    /** Wakes a thread only after the task has added its completions. For one thread at a time. */
    void gather(Runnable task) {
        gathering = true;
        try {
            task.run();
        } finally {
            gathering = false;
            worker.wake();
        }
    }

    /** The queue whose callback this thread runs. */
    static Optional<CallbackQueue> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Completes stages until it is replaced. It uses a thread only while stages are queued. */
    private final class Worker implements Runnable, CallMonitor.Observer {
        private final AtomicBoolean running = new AtomicBoolean();
        private final Executor executor;
        private final CallMonitor monitor;
        private volatile boolean replaced;

        Worker(Executor executor, long intervalMillis) {
            this.executor = executor;
            this.monitor = new CallMonitor(timer, intervalMillis, this);
        }

        void wake() {
            if (running.get() || (completions.isEmpty() && last.isEmpty())) return;
            if (!running.compareAndSet(false, true)) return;
            try {
                executor.execute(this);
            } catch (RejectedExecutionException terminated) {
                THREADS.execute(this);
            } catch (OutOfMemoryError noThread) {
                // The next completion tries again.
                running.set(false);
                throw noThread;
            }
        }

        @Override
        public void run() {
            ClassLoader before = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(classLoader);
            CURRENT.set(CallbackQueue.this);
            try {
                while (!replaced) {
                    Runnable next = completions.poll();
                    if (next == null) next = last.poll();
                    if (next == null) break;
                    complete(next);
                }
                monitor.interval(WAITING_MILLIS);
            } finally {
                Thread.currentThread().setContextClassLoader(before);
                CURRENT.remove();
                running.set(false);
                worker.wake();
            }
        }

        private void complete(Runnable completion) {
            monitor.enter(CALL);
            try {
                completion.run();
            } finally {
                monitor.exit();
                // An interrupt that a callback leaves behind must not reach the next one.
                Thread.interrupted();
            }
        }

        @Override
        public void running(Thread thread, String call, long millis) {
            boolean blocks =
                    thread.getState() != Thread.State.RUNNABLE || millis >= RUNNABLE_MILLIS;
            if (blocks && !replaced) {
                replaced = true;
                worker = new Worker(THREADS, WAITING_AFTER_BLOCK_MILLIS);
                worker.wake();
            }
            log.running(thread, call, millis);
        }
    }
}
