package io.ringfence.client;

import java.util.List;

/**
 * Keys in order, without their values.
 *
 * @param more whether more keys follow
 * @param at the newest entry whose effects it shows; a watch from the next index on continues it
 */
public record Listing(List<Item> items, boolean more, EntryId at) {
    /**
     * One of the keys.
     *
     * @param bytes the size of its value
     */
    public record Item(String key, long version, int bytes) {}
}
