package io.ringfence.internal.replica.entity.store;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.Run;
import java.util.Iterator;

/** Converts entities without stored timers to {@link EntityPages}, and back. It creates no file. */
public final class EntitySnapshots implements SnapshotCodec<EntityMap> {
    @Override
    public Iterator<byte[]> encode(EntityMap state) {
        return state.records();
    }

    /** Decodes into the heap. A replica writes segments instead. */
    @Override
    public EntityMap decode(Iterator<byte[]> records) {
        long count = EntityPages.count(EntityPages.first(records));
        EntityMap all = EntityMap.empty();
        for (Run each = EntityPages.entries(records); each.peek() != null; each.skip()) {
            all = all.with(each.peek().id(), each.peek().value());
        }
        return all.counting(count);
    }

    @Override
    public void verify(EntityMap state, Iterator<byte[]> records) {
        if (!state.has(records)) throw new IllegalArgumentException("the entities differ");
    }
}
