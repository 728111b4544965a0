package io.ringfence.internal.node.runtime;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.ForkJoinExecutorConfigurator;
import com.typesafe.config.Config;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Akka's fork-join executor, with tasks that start in the order of their arrival (ADR 0068). A
 * thread of the plain pool runs the tasks that it has created itself first, so a busy node would
 * leave the journal's responses and the network's messages waiting for seconds. Unlike a fixed
 * pool, this one still adds a thread while a callback waits for a future.
 */
public final class FifoExecutor extends ExecutorServiceConfigurator {
    private final ForkJoinExecutorConfigurator forkJoin;

    /** Called by Akka with the dispatcher's section of the settings. */
    public FifoExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        this.forkJoin =
                new ForkJoinExecutorConfigurator(
                        config.getConfig("fork-join-executor"), prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
        ExecutorServiceFactory pools = forkJoin.createExecutorServiceFactory(id, threads);
        return () -> new InOrder(pools.createExecutorService());
    }

    /** The pool gets one call for each task, and each call runs the oldest task. */
    private static final class InOrder extends AbstractExecutorService {
        private final ExecutorService pool;
        private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        private final Runnable runOldest = this::runOldest;

        InOrder(ExecutorService pool) {
            this.pool = pool;
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            try {
                pool.execute(runOldest);
            } catch (RejectedExecutionException e) {
                if (tasks.remove(task)) throw e;
                // The call for a later task has run this one, so that task is left.
                runOldest();
            }
        }

        private void runOldest() {
            tasks.remove().run();
        }

        @Override
        public void shutdown() {
            pool.shutdown();
        }

        @Override
        public List<Runnable> shutdownNow() {
            pool.shutdownNow();
            return List.copyOf(tasks);
        }

        @Override
        public boolean isShutdown() {
            return pool.isShutdown();
        }

        @Override
        public boolean isTerminated() {
            return pool.isTerminated();
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
            return pool.awaitTermination(timeout, unit);
        }
    }
}
