package io.ringfence.entity.internal.store;

import io.ringfence.api.SnapshotCodec;
import java.util.Iterator;

/** Converts entities to {@link EntityPages}, and back. It creates no file. */
public final class EntitySnapshots implements SnapshotCodec<EntityMap> {
    @Override
    public Iterator<byte[]> encode(EntityMap state) {
        return state.records();
    }

    /** Decodes into the heap. A replica copies the records into a file instead. */
    @Override
    public EntityMap decode(Iterator<byte[]> records) {
        long count = EntityPages.count(records);
        EntityMap all = EntityMap.empty();
        EntityPages.Cursor each = new EntityPages.Cursor();
        while (records.hasNext()) {
            byte[] page = records.next();
            for (each.open(page, page.length); each.isValid(); each.advance()) {
                all = all.with(each.id(), each.value());
            }
        }
        return all.counting(count);
    }

    @Override
    public void verify(EntityMap state, Iterator<byte[]> records) {
        if (!state.has(records)) throw new IllegalArgumentException("the entities differ");
    }
}
