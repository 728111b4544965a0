package io.ringfence.entity.internal.store;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Keeps each page that was read, for a file that is small beside the heap. Thread-safe. */
final class PageCache {
    /** Neighboring pages are read together, so that few requests wait after a snapshot. */
    private static final int RUN_PAGES = 32;

    private final EntityFile file;
    private final Runnable beforeRead;
    private final AtomicReferenceArray<byte[]> pages;
    private final AtomicInteger unread;
    private final long bytesMax;
    private final Executor executor;
    private volatile long sizeBytes;

    /** Null until all pages are read and indexed. */
    private volatile HashedPages hashed;

    /** If the cache stays within {@code bytesMax}, the executor indexes the complete pages. */
    PageCache(EntityFile file, Runnable beforeRead, long bytesMax, Executor executor) {
        this.file = file;
        this.beforeRead = beforeRead;
        this.pages = new AtomicReferenceArray<>(file.pages());
        this.unread = new AtomicInteger(file.pages());
        this.bytesMax = bytesMax;
        this.executor = executor;
        this.sizeBytes = file.snapshot().bytes();
    }

    /** What the pages take once all are read, and their index. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Whether {@link #get} would return without reading the disk. */
    boolean covers(String id) {
        if (unread.get() == 0) return true;
        int number = file.pageOf(EntityPages.key(id));
        return number < 0 || pages.get(number) != null;
    }

    /**
     * Null if there is no such entity.
     *
     * @param onDamage gets the failure of a neighboring page, which does not fail this read
     */
    byte[] get(String id, Consumer<IOException> onDamage) throws IOException {
        byte[] key = EntityPages.key(id);
        if (hashed != null) return hashed.find(key);
        int number = file.pageOf(key);
        if (number < 0) return null;
        if (pages.get(number) == null) {
            beforeRead.run();
            read(number);
            readRun(number - number % RUN_PAGES, onDamage);
        }
        byte[] page = pages.get(number);
        return EntityPages.find(page, page.length, key);
    }

    private void readRun(int first, Consumer<IOException> onDamage) {
        try {
            for (int n = first; n < Math.min(first + RUN_PAGES, pages.length()); n++) read(n);
        } catch (IOException e) {
            onDamage.accept(e);
        }
    }

    private void read(int number) throws IOException {
        if (pages.get(number) != null) return;
        boolean added = pages.compareAndSet(number, null, file.page(number));
        if (added && unread.decrementAndGet() == 0) executor.execute(this::index);
    }

    private void index() {
        List<byte[]> all = IntStream.range(0, pages.length()).mapToObj(pages::get).toList();
        long entities = HashedPages.entities(all);
        long withIndexBytes = file.snapshot().bytes() + HashedPages.heapBytes(entities);
        if (withIndexBytes > bytesMax) return;
        sizeBytes = withIndexBytes;
        hashed = new HashedPages(all, entities);
    }
}
