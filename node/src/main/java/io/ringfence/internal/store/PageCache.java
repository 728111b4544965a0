package io.ringfence.internal.store;

import io.ringfence.entity.internal.store.EntityPages;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;

/** Keeps each page that was read, for a file that is small beside the heap. Thread-safe. */
final class PageCache {
    /** Neighboring pages are read together, so that few requests wait after a snapshot. */
    private static final int RUN_PAGES = 32;

    private final EntityFile file;
    private final Runnable beforeRead;
    private final AtomicReferenceArray<byte[]> pages;
    private final AtomicInteger unread;

    PageCache(EntityFile file, Runnable beforeRead) {
        this.file = file;
        this.beforeRead = beforeRead;
        this.pages = new AtomicReferenceArray<>(file.pages());
        this.unread = new AtomicInteger(file.pages());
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
        if (pages.get(number) == null && pages.compareAndSet(number, null, file.page(number))) {
            unread.decrementAndGet();
        }
    }
}
