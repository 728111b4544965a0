package io.ringfence.client;

import java.util.Optional;

/**
 * A key that was written or deleted.
 *
 * @param value empty when it was deleted
 * @param at the entry that made the change
 */
public record Change(String key, Optional<KeyValue> value, EntryId at) {}
