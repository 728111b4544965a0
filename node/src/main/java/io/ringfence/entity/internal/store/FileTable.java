package io.ringfence.entity.internal.store;

import io.ringfence.protocol.effects.StateUnavailable;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** A file as the states read it: through a cache, and with a repair after a failed read. */
final class FileTable implements EntityTable {
    /** All pages are cached if they take at most this many times the bytes that may be kept. */
    private static final int PAGES_FACTOR = 2;

    private final EntityFile file;
    private final EntityRepair repair;
    private final LongSupplier keptBytes;
    private final Runnable beforeRead;
    private final EntityCache cache = new EntityCache();

    /** Null if the file is too large, so that only single values are cached. */
    private volatile PageCache pages;

    FileTable(
            EntityFile file,
            EntityRepair repair,
            LongSupplier keptBytes,
            Runnable beforeRead,
            Executor executor) {
        this.file = file;
        this.repair = repair;
        this.keptBytes = keptBytes;
        this.beforeRead = beforeRead;
        long bytesMax = pageBytesMax();
        boolean small = file.snapshot().bytes() <= bytesMax;
        this.pages = small ? new PageCache(file, beforeRead, bytesMax, executor) : null;
    }

    private long pageBytesMax() {
        return PAGES_FACTOR * keptBytes.getAsLong();
    }

    /** The limit falls when another group starts. */
    private PageCache pageCache() {
        PageCache all = pages;
        if (all != null && all.sizeBytes() > pageBytesMax()) pages = null;
        return pages;
    }

    EntityFile file() {
        return file;
    }

    @Override
    public long count() {
        return file.count();
    }

    @Override
    public byte[] get(String id) {
        PageCache all = pageCache();
        try {
            return all == null ? single(id) : all.get(id, e -> repair.rebuildLater(file, e));
        } catch (IOException e) {
            repair.rebuildLater(file, e);
            throw unreadable(e);
        }
    }

    private byte[] single(String id) throws IOException {
        EntityCache.Value cached = cache.get(id);
        if (cached != null) return cached.bytes();
        beforeRead.run();
        byte[] value = file.get(id);
        remember(id, new EntityCache.Value(id, value));
        return value;
    }

    void remember(String id, EntityCache.Value value) {
        if (pageCache() == null) cache.put(id, value, keptBytes.getAsLong() / 2);
    }

    @Override
    public boolean isInMemory(String id) {
        PageCache all = pageCache();
        return all == null ? cache.get(id) != null : all.covers(id);
    }

    @Override
    public int pages() {
        return file.pages();
    }

    @Override
    public int pageOf(byte[] key) {
        return file.pageOf(key);
    }

    @Override
    public byte[] page(int number) {
        try {
            return file.page(number);
        } catch (IOException e) {
            repair.rebuild(file, e);
            throw unreadable(e);
        }
    }

    private static StateUnavailable unreadable(IOException e) {
        return new StateUnavailable("the replica cannot read its entity file: " + e, e);
    }
}
