package io.ringfence.internal.delivery;

import io.ringfence.LeaderTask;
import io.ringfence.Registration;
import io.ringfence.internal.context.PublishedState;
import io.ringfence.protocol.EntryId;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task once in each epoch that this node leads. A run starts only after the previous run has
 * returned. No thread exists while the node does not lead.
 */
public final class LeaderTaskRunner implements Registration {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTaskRunner.class);

    private final String name;
    private final LeaderTask task;
    private final PublishedState published;
    private final Runnable listener = this::onFenceChanged;

    // Guarded by this.
    private Epoch wanted;
    private Epoch started;
    private Thread thread;
    private boolean closed;

    private static final class Epoch implements LeaderTask.Leadership {
        private final EntryId token;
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

    private LeaderTaskRunner(String name, LeaderTask task, PublishedState published) {
        this.name = name;
        this.task = task;
        this.published = published;
    }

    /** The name appears in the thread's name and in the log. */
    public static Registration start(String name, LeaderTask task, PublishedState published) {
        LeaderTaskRunner runner =
                new LeaderTaskRunner(name, Objects.requireNonNull(task, "task"), published);
        published.fenceListeners().add(runner.listener);
        runner.onFenceChanged();
        return runner;
    }

    private synchronized void onFenceChanged() {
        Optional<EntryId> fence = closed ? Optional.empty() : published.fence();
        if (fence.equals(Optional.ofNullable(wanted).map(Epoch::token))) return;
        if (wanted != null) wanted.active = false;
        wanted = fence.map(Epoch::new).orElse(null);
        if (thread != null) {
            thread.interrupt();
        } else if (wanted != null) {
            thread = new Thread(this::run, "ringfence-" + name);
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void run() {
        for (Epoch epoch = next(); epoch != null; epoch = next()) {
            try {
                run(epoch);
            } catch (InterruptedException e) {
                LOG.debug(
                        "the task {} is not repeated, because epoch {} has ended",
                        name,
                        epoch.epoch());
            }
        }
    }

    /** Returns null when the thread should exit. */
    private synchronized Epoch next() {
        // A pending interrupt was meant for the previous run.
        Thread.interrupted();
        if (wanted == null || wanted.equals(started)) {
            thread = null;
            return null;
        }
        started = wanted;
        return started;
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
                        System.nanoTime() - startNanos > Backoff.LONGEST.toNanos()
                                ? 1
                                : failures + 1;
                LOG.warn(
                        "the task {} failed, and runs again in {} ms",
                        name,
                        Backoff.after(failures).toMillis(),
                        e);
            }
            // The task may have interrupted itself.
            Thread.interrupted();
            if (epoch.isActive()) TimeUnit.MILLISECONDS.sleep(Backoff.after(failures).toMillis());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        published.fenceListeners().remove(listener);
        onFenceChanged();
    }
}
