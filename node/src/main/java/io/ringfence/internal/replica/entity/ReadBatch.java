package io.ringfence.internal.replica.entity;

import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Entities that other threads load together. One thread starts, and each slow read adds another, so
 * a file that the operating system has cached costs a single hand-over.
 */
final class ReadBatch {
    private static final int THREADS_MAX = 16;
    private static final long SLOW_NANOS = 200_000;

    /** A disk that completes no read for this long has failed, and is not just slow. */
    private static final long HUNG_SECONDS = 10;

    /** A batch ends early once it holds this much. */
    private static final long BYTES_MAX = 1 << 20;

    /** Not Akka's dispatcher for blocking calls, on which a replica's responses may depend. */
    static final Executor THREADS = threads();

    private final EntityFiles files;
    private final Queue<String> unread;
    private final Runnable onDone;
    private final Map<String, EntityFiles.Loaded> loaded = new ConcurrentHashMap<>();
    private final Map<String, RuntimeException> failures = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger readers = new AtomicInteger();
    private volatile long progressNanos = System.nanoTime();

    private ReadBatch(EntityFiles files, Collection<String> ids, Runnable onDone) {
        this.files = files;
        this.unread = new ConcurrentLinkedQueue<>(ids);
        this.onDone = onDone;
    }

    /** Reads at least the first entity. The last thread to finish calls {@code onDone}. */
    static ReadBatch start(EntityFiles files, Collection<String> ids, Runnable onDone) {
        ReadBatch batch = new ReadBatch(files, ids, onDone);
        batch.addReader();
        return batch;
    }

    private static Executor threads() {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        THREADS_MAX,
                        THREADS_MAX,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        new DaemonThreads("ringfence-read-ahead"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private void addReader() {
        readers.incrementAndGet();
        THREADS.execute(this::readAll);
    }

    private void readAll() {
        try {
            for (String id = unread.poll(); id != null; id = unread.poll()) {
                long begun = System.nanoTime();
                read(id);
                progressNanos = System.nanoTime();
                boolean slow = progressNanos - begun > SLOW_NANOS;
                if (slow && !unread.isEmpty() && readers.get() < THREADS_MAX / 2) addReader();
            }
        } finally {
            if (readers.decrementAndGet() == 0) onDone.run();
        }
    }

    private void read(String id) {
        try {
            EntityFiles.Loaded entity = files.load(id);
            loaded.put(id, entity);
            if (bytes.addAndGet(entity.sizeBytes()) >= BYTES_MAX) unread.clear();
        } catch (RuntimeException e) {
            failures.put(id, e);
        }
    }

    /** Throws {@link StateUnavailable} if the disk hangs. */
    void requireProgress() {
        if (!isDone()) requireProgress(files, progressNanos);
    }

    static void requireProgress(EntityFiles files, long sinceNanos) {
        if (System.nanoTime() - sinceNanos < TimeUnit.SECONDS.toNanos(HUNG_SECONDS)) return;
        throw new StateUnavailable(
                "the disk of "
                        + files.directory().path()
                        + " has completed no read for "
                        + HUNG_SECONDS
                        + " s");
    }

    boolean isDone() {
        return readers.get() == 0;
    }

    /**
     * Puts the entity into the cache, if this batch has loaded it from the current table.
     *
     * @throws StateUnavailable if its read has failed
     */
    boolean offer(String id) {
        RuntimeException failure = failures.get(id);
        if (failure instanceof StateUnavailable e) throw e;
        if (failure != null) {
            throw new StateUnavailable("an entity cannot be read: " + failure, failure);
        }
        EntityFiles.Loaded entity = loaded.get(id);
        return entity != null && entity.offer();
    }
}
