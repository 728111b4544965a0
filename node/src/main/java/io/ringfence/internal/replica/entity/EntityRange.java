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
 * @param more whether later entities with the prefix may exist. The range may be empty even so
 * @param lastKey the next range starts after this key
 */
public record EntityRange(List<Item> items, boolean more, String lastKey) {
    /** A range ends after it has passed this many keys without an item. */
    static final int SKIPPED_MAX = 65_536;

    /** An entity's key, and what is stored of it. */
    public record Item(String key, StoredEntity stored) {
        /** Its {@link RevisedJson}. */
        public byte[] state() {
            return stored.state();
        }
    }

    /**
     * Leaves out the entities that have only timers, and what deletions have left. Blocks, and
     * bypasses the caches. Throws {@code StateUnavailable} if a read fails.
     *
     * @param after the range starts after this key; empty for the first range
     * @param bytesMax the last entity may exceed it
     */
    public static EntityRange read(
            EntityMap entities, String kind, String prefix, String after, int limit, int bytesMax) {
        return read(entities, new Scan(kind, prefix, after, limit, 1, Scan.Form.STATES), bytesMax);
    }

    /** Only an export and a rewrite get the entities without a state. */
    static EntityRange read(EntityMap entities, Scan scan, int bytesMax) {
        String kind = scan.kind();
        String prefix = scan.prefix();
        String after = scan.after();
        boolean exports =
                scan.form() == Scan.Form.EXPORT
                        || scan.form() == Scan.Form.LINES
                        || scan.form() == Scan.Form.REVISIONS;
        String first = after.compareTo(prefix) < 0 ? prefix : after + '\0';
        String start = kind + '/' + prefix;
        Iterator<Map.Entry<String, byte[]>> rest = entities.from(kind + '/' + first);
        List<Item> items = new ArrayList<>();
        long bytes = 0;
        int skipped = 0;
        String last = kind + '/' + after;
        while (rest.hasNext()) {
            Map.Entry<String, byte[]> next = rest.next();
            if (!next.getKey().startsWith(start)) break;
            StoredEntity stored = StoredEntity.of(next.getValue());
            boolean shown = exports ? stored.exists() : stored.state().length > 0;
            if (shown
                    ? items.size() >= scan.limit() || bytes >= bytesMax
                    : ++skipped > SKIPPED_MAX) {
                return new EntityRange(items, true, EntityIds.key(last));
            }
            last = next.getKey();
            if (!shown) continue;
            items.add(new Item(EntityIds.key(next.getKey()), stored));
            bytes += next.getKey().length() + next.getValue().length;
        }
        return new EntityRange(items, false, EntityIds.key(last));
    }
}
