package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.EntityQuery.Scan;
import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.store.EntityMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Consecutive entities of one kind in one partition, in the order of {@link String#compareTo}.
 *
 * @param more whether later entities with the prefix exist. The range is then not empty
 */
public record EntityRange(List<Item> items, boolean more) {
    /** An entity's key, and what is stored of it. */
    public record Item(String key, StoredEntity stored) {
        /** Its {@link RevisedJson}. */
        public byte[] state() {
            return stored.state();
        }
    }

    /**
     * Leaves out the entities that have only timers. Blocks, and bypasses the caches. Throws {@code
     * StateUnavailable} if a read fails.
     *
     * @param after the range starts after this key; empty for the first range
     * @param bytesMax the last entity may exceed it
     */
    public static EntityRange read(
            EntityMap entities, String kind, String prefix, String after, int limit, int bytesMax) {
        return read(entities, new Scan(kind, prefix, after, limit, 1, Scan.Form.STATES), bytesMax);
    }

    /** Only an export has the entities without a state. */
    static EntityRange read(EntityMap entities, Scan scan, int bytesMax) {
        String kind = scan.kind();
        String prefix = scan.prefix();
        String after = scan.after();
        boolean exports = scan.form() == Scan.Form.EXPORT || scan.form() == Scan.Form.LINES;
        String first = after.compareTo(prefix) < 0 ? prefix : after + '\0';
        String start = kind + '/' + prefix;
        Iterator<Map.Entry<String, byte[]>> rest = entities.from(kind + '/' + first);
        List<Item> items = new ArrayList<>();
        long bytes = 0;
        while (rest.hasNext()) {
            Map.Entry<String, byte[]> next = rest.next();
            if (!next.getKey().startsWith(start)) break;
            StoredEntity stored = StoredEntity.of(next.getValue());
            if (stored.state().length == 0 && !exports) continue;
            if (items.size() >= scan.limit() || bytes >= bytesMax) {
                return new EntityRange(items, true);
            }
            items.add(new Item(EntityIds.key(next.getKey()), stored));
            bytes += next.getKey().length() + next.getValue().length;
        }
        return new EntityRange(items, false);
    }
}
