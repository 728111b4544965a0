package io.ringfence.internal.store;

import io.ringfence.entity.internal.store.EntityPages;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** Keeps each page that was read, for a file that is small beside the heap. Thread-safe. */
final class PageCache {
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

    /** Null if there is no such entity. */
    byte[] get(String id) throws IOException {
        byte[] key = EntityPages.key(id);
        int number = file.pageOf(key);
        if (number < 0) return null;
        byte[] page = pages.get(number);
        if (page == null) {
            beforeRead.run();
            page = file.anyPage(number);
            if (pages.compareAndSet(number, null, page)) unread.decrementAndGet();
        }
        return EntityPages.find(page, page.length, key);
    }
}
