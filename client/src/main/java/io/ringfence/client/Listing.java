package io.ringfence.client;

import java.util.List;

/**
 * Keys in order, without their values.
 *
 * @param more whether more keys follow
 * @param at the newest entry that the listing reflects; start a watch at the next index
 */
public record Listing(List<Item> items, boolean more, EntryId at) {
    /** A key in a listing; {@code bytes} is the size of its value. */
    public record Item(String key, long version, int bytes) {}
}
