package io.ringfence.internal.replica.delivery;

import io.ringfence.fence.internal.OpenConnections;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the handler of one outbox on another thread, so that the delivery can abandon a call that
 * does not return. Used by one thread at a time.
 */
public final class HandlerCalls {
    private static final Logger LOG = LoggerFactory.getLogger(HandlerCalls.class);
    static final long CHECK_MILLIS = 100;

    /** An abandoned call gets this long to return, before the handler is called again. */
    static final long GRACE_MILLIS = 1_000;

    /**
     * With so many calls of an outbox stuck, timeouts abandon no further call. An operator still
     * can.
     */
    static final int STUCK_MAX = 8;

    private final String group;
    private final String outbox;
    private final GroupEffects effects;
    private final Settings.Groups settings;
    private ExecutorService thread;
    private OpenConnections connections;

    /** Asked repeatedly while a call is in flight. */
    public interface Waiting {
        boolean isStillWanted() throws InterruptedException;
    }

    /** The call was abandoned because it is no longer wanted. */
    public static final class Unwanted extends Exception {}

    public HandlerCalls(GroupContext shared, String outbox) {
        this.group = shared.group();
        this.outbox = outbox;
        this.effects = shared.effects();
        this.settings = shared.settings().groups();
    }

    /**
     * @param subject for the status and the log, such as {@code event 3/17.1}
     * @throws ExecutionException with what the handler threw, or with a timeout
     */
    public <T> T call(String subject, Callable<T> handler, Waiting waiting)
            throws ExecutionException, InterruptedException, Unwanted {
        return call(() -> subject, handler, waiting);
    }

    /** For a call whose subject changes while it runs. */
    <T> T call(Supplier<String> subject, Callable<T> handler, Waiting waiting)
            throws ExecutionException, InterruptedException, Unwanted {
        if (thread == null) start();
        long startNanos = System.nanoTime();
        Future<T> result = thread.submit(handler);
        effects.calling(this, outbox, subject.get(), startNanos, false);
        try {
            return await(result, subject, startNanos, waiting);
        } finally {
            effects.returned(this);
            if (!result.isDone() || effects.abandoned(outbox).contains(thread)) abandon();
        }
    }

    private <T> T await(
            Future<T> result, Supplier<String> subject, long startNanos, Waiting waiting)
            throws ExecutionException, InterruptedException, Unwanted {
        boolean slow = false;
        while (true) {
            try {
                return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (!waiting.isStillWanted()) throw new Unwanted();
            }
            Duration age = Duration.ofNanos(System.nanoTime() - startNanos);
            if (!slow && age.compareTo(settings.slowCall()) >= 0) {
                slow = true;
                LOG.warn(
                        "the handler of the outbox {} of group {} has not returned for {} ms: {}",
                        outbox,
                        group,
                        age.toMillis(),
                        subject.get());
            }
            effects.calling(this, outbox, subject.get(), startNanos, slow);
            if (age.compareTo(settings.callTimeout()) >= 0 && countAsStuck()) {
                throw new ExecutionException(
                        new TimeoutException(
                                "the call was abandoned after "
                                        + age.toMillis()
                                        + " ms (ringfence.outbox.call-timeout)"));
            }
        }
    }

    /** Returns false at the limit. Concurrent calls time out together, and must not all pass it. */
    private boolean countAsStuck() {
        Set<ExecutorService> stuck = effects.abandoned(outbox);
        synchronized (stuck) {
            return stuck.size() < STUCK_MAX && stuck.add(thread);
        }
    }

    private void start() {
        OpenConnections own = new OpenConnections();
        connections = own;
        thread =
                Executors.newSingleThreadExecutor(
                        work ->
                                daemon(
                                        "handler",
                                        () -> {
                                            own.trackThisThread();
                                            work.run();
                                        }));
    }

    private Thread daemon(String role, Runnable work) {
        Thread created = new Thread(work, "ringfence-" + group + "-outbox-" + outbox + "-" + role);
        created.setDaemon(true);
        return created;
    }

    private void abandon() throws InterruptedException {
        ExecutorService abandoned = thread;
        close();
        effects.abandoned(outbox).add(abandoned);
        daemon("abort", connections::abort).start();
        if (abandoned.awaitTermination(GRACE_MILLIS, TimeUnit.MILLISECONDS)) return;
        int stuck = effects.abandoned(outbox).size();
        if (stuck <= STUCK_MAX) return;
        LOG.warn(
                "the outbox {} of group {} has {} abandoned calls that still run. Give the"
                        + " handler's clients timeouts",
                outbox,
                group,
                stuck);
    }

    /** Ends the thread. A later call starts another one. */
    public void close() {
        if (thread != null) thread.shutdownNow();
        thread = null;
    }
}
