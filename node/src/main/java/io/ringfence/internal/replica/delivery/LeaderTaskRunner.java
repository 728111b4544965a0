package io.ringfence.internal.replica.delivery;

import io.ringfence.LeaderTask;
import io.ringfence.Registration;
import io.ringfence.fence.internal.OpenConnections;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Backoff;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task once in each epoch that this node leads, each time on a new thread. A run starts when
 * the previous run has returned or is overdue. No thread exists while the node does not lead.
 */
public final class LeaderTaskRunner implements Registration {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTaskRunner.class);

    private final String name;
    private final LeaderTask task;
    private final PublishedState published;
    private final Duration grace;
    private final Runnable listener = this::onFenceChanged;

    // Guarded by this.
    private Epoch current;
    private CompletableFuture<Void> lastRun = CompletableFuture.completedFuture(null);
    private boolean closed;

    private static final class Epoch implements LeaderTask.Leadership {
        private final EntryId token;
        private final OpenConnections connections = new OpenConnections();

        /** Completes when the run has returned or is overdue. */
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        private final CompletableFuture<Void> returned = new CompletableFuture<>();
        private Thread thread;
        private volatile boolean active = true;

        Epoch(EntryId token) {
            this.token = token;
        }

        @Override
        public EntryId token() {
            return token;
        }

        @Override
        public boolean isActive() {
            return active;
        }
    }

    private LeaderTaskRunner(
            String name, LeaderTask task, PublishedState published, Duration grace) {
        this.name = name;
        this.task = task;
        this.published = published;
        this.grace = grace;
    }

    /**
     * @param name appears in the thread's name, in the status and in the log
     * @param grace after which a run whose epoch has ended is overdue
     */
    public static Registration start(
            String name, LeaderTask task, PublishedState published, Duration grace) {
        LeaderTaskRunner runner =
                new LeaderTaskRunner(name, Objects.requireNonNull(task, "task"), published, grace);
        published.fenceListeners().add(runner.listener);
        runner.onFenceChanged();
        return runner;
    }

    private synchronized void onFenceChanged() {
        Optional<EntryId> fence = closed ? Optional.empty() : published.fence();
        if (fence.equals(Optional.ofNullable(current).map(Epoch::token))) return;
        if (current != null) end(current);
        current = fence.map(this::begin).orElse(null);
    }

    private Epoch begin(EntryId token) {
        Epoch epoch = new Epoch(token);
        CompletableFuture<Void> previous = lastRun;
        lastRun = epoch.released;
        epoch.thread = daemon(name, () -> runAfter(previous, epoch));
        return epoch;
    }

    /** Must not block, so other threads abort the connections and check the run. */
    private void end(Epoch epoch) {
        epoch.active = false;
        epoch.thread.interrupt();
        if (epoch.returned.isDone()) return;
        long endedNanos = System.nanoTime();
        daemon(name + "-abort", epoch.connections::abort);
        CompletableFuture.delayedExecutor(grace.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> checkReturned(epoch, endedNanos));
    }

    private void checkReturned(Epoch epoch, long endedNanos) {
        if (epoch.returned.isDone()) return;
        var unused = epoch.returned.thenRun(published.overdueTasks().add(name, endedNanos));
        LOG.warn(
                "the task {} has not returned, although epoch {} ended {} ms ago; a later run does"
                        + " not wait for it. It is at {}",
                name,
                epoch.epoch(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - endedNanos),
                Arrays.asList(epoch.thread.getStackTrace()));
        epoch.released.complete(null);
    }

    private static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, "ringfence-" + name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void runAfter(CompletableFuture<Void> previous, Epoch epoch) {
        epoch.connections.trackThisThread();
        try {
            // Not interruptible, or the next run would overtake the previous one.
            previous.join();
            run(epoch);
        } catch (InterruptedException e) {
            LOG.debug(
                    "the task {} is not repeated, because epoch {} has ended", name, epoch.epoch());
        } finally {
            epoch.returned.complete(null);
            epoch.released.complete(null);
        }
    }

    private void run(Epoch epoch) throws InterruptedException {
        int failures = 0;
        while (epoch.isActive()) {
            long startNanos = System.nanoTime();
            try {
                task.run(epoch);
                return;
            } catch (Throwable e) {
                if (!epoch.isActive()) {
                    LOG.debug("the task {} ended with epoch {}", name, epoch.epoch(), e);
                    return;
                }
                failures =
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
                                        > Backoff.DEFAULT.longestMillis()
                                ? 1
                                : failures + 1;
                LOG.warn(
                        "the task {} failed, and runs again in {} ms",
                        name,
                        Backoff.DEFAULT.millisAfter(failures),
                        e);
            }
            // The task may have interrupted itself.
            Thread.interrupted();
            if (epoch.isActive()) {
                TimeUnit.MILLISECONDS.sleep(Backoff.DEFAULT.millisAfter(failures));
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        published.fenceListeners().remove(listener);
        onFenceChanged();
    }
}
