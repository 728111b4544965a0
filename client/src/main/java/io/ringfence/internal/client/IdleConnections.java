package io.ringfence.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.core5.util.TimeValue;

/**
 * Closes the idle connections of a pool. HttpClient's own evictor would keep a thread for each
 * client until that is closed; this timer runs only while the pool has connections.
 */
final class IdleConnections {
    private final PoolingHttpClientConnectionManager pool;
    private final Duration idleMax;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    IdleConnections(PoolingHttpClientConnectionManager pool, Duration idleMax) {
        this.pool = pool;
        this.idleMax = idleMax;
    }

    /** Call after a connection may have returned to the pool. */
    void closeLater() {
        if (scheduled.get() || !scheduled.compareAndSet(false, true)) return;
        CompletableFuture.delayedExecutor(
                        idleMax.toMillis(), TimeUnit.MILLISECONDS, IdleConnections::runInNewThread)
                .execute(this::closeNow);
    }

    /** Closing may block, and the application may block the JVM's common pool. */
    private static void runInNewThread(Runnable work) {
        Thread thread = new Thread(work, "ringfence-idle-connections");
        thread.setDaemon(true);
        thread.start();
    }

    private void closeNow() {
        scheduled.set(false);
        pool.closeIdle(TimeValue.ofMilliseconds(idleMax.toMillis()));
        if (pool.getTotalStats().getAvailable() > 0) closeLater();
    }
}
