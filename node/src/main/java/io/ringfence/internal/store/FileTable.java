package io.ringfence.internal.store;

import io.ringfence.entity.internal.store.EntityTable;
import io.ringfence.protocol.effects.StateUnavailable;
import java.io.IOException;
import java.util.function.LongSupplier;

/** A file as the states read it: through a cache, and with a repair after a failed read. */
final class FileTable implements EntityTable {
    private final EntityFile file;
    private final EntityRepair repair;
    private final LongSupplier cacheBytes;
    private final Runnable beforeRead;
    private final EntityCache cache = new EntityCache();

    FileTable(EntityFile file, EntityRepair repair, LongSupplier cacheBytes, Runnable beforeRead) {
        this.file = file;
        this.repair = repair;
        this.cacheBytes = cacheBytes;
        this.beforeRead = beforeRead;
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
        EntityCache.Value cached = cache.get(id);
        if (cached != null) return cached.bytes();
        beforeRead.run();
        try {
            byte[] value = file.get(id);
            remember(id, new EntityCache.Value(id, value));
            return value;
        } catch (IOException e) {
            repair.rebuildLater(file, e);
            throw unreadable(e);
        }
    }

    void remember(String id, EntityCache.Value value) {
        cache.put(id, value, cacheBytes.getAsLong());
    }

    @Override
    public boolean isInMemory(String id) {
        return cache.get(id) != null;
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
