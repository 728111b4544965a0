package io.ringfence.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a transaction.
 *
 * @param succeeded whether all checks held, so that the operations of {@code then} were executed
 * @param at the transaction's entry; its index is the version of each key that was put
 * @param values what its reads found, in order
 */
public record TransactionResult(boolean succeeded, EntryId at, List<KeyValue> values) {
    /** Returns what the transaction read for that key, or empty if the key did not exist. */
    public Optional<KeyValue> value(String key) {
        return values.stream().filter(value -> value.key().equals(key)).findFirst();
    }
}
