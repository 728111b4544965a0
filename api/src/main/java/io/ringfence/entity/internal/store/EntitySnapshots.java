package io.ringfence.entity.internal.store;

import io.ringfence.api.SnapshotCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Writes two records for each entity: its id, and its value. */
public final class EntitySnapshots implements SnapshotCodec<EntityMap> {
    @Override
    public Iterator<byte[]> encode(EntityMap state) {
        List<byte[]> records = new ArrayList<>();
        state.from("")
                .forEachRemaining(
                        each -> {
                            records.add(each.getKey().getBytes(StandardCharsets.UTF_8));
                            records.add(each.getValue());
                        });
        return records.iterator();
    }

    @Override
    public EntityMap decode(Iterator<byte[]> records) {
        EntityMap state = EntityMap.empty();
        while (records.hasNext()) {
            state = state.with(new String(records.next(), StandardCharsets.UTF_8), records.next());
        }
        return state;
    }
}
