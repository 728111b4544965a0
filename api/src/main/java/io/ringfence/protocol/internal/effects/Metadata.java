package io.ringfence.protocol.internal.effects;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/** The strings that a command carries beside its bytes, such as a trace id (ADR 0064). */
public record Metadata(TreePMap<String, String> values) {
    public static final Metadata NONE = new Metadata(TreePMap.empty());

    public static final int KEYS_MAX = 16;

    /** The limit for all keys and values together. */
    public static final int CHARS_MAX = 2_048;

    /** The key of an {@link Envelope}, which no client may use. */
    static final String ENVELOPE = "ringfence.message";

    private static final int PAIR_BYTES = 32;

    /**
     * @throws IllegalArgumentException if the strings exceed a limit, or are not valid Unicode
     */
    public static Metadata of(Map<String, String> values) {
        if (values.isEmpty()) return NONE;
        if (values.size() > KEYS_MAX) throw tooMany(values.size() + " keys", KEYS_MAX);
        values.forEach(Metadata::check);
        Metadata metadata = new Metadata(TreePMap.from(values));
        if (metadata.chars() > CHARS_MAX) {
            throw tooMany(metadata.chars() + " characters", CHARS_MAX);
        }
        return metadata;
    }

    private static IllegalArgumentException tooMany(String count, int limit) {
        return new IllegalArgumentException(
                "the metadata has " + count + ", and the limit is " + limit);
    }

    private static void check(String key, String value) {
        if (key == null || value == null) {
            throw new IllegalArgumentException("the metadata contains null");
        }
        if (key.equals(ENVELOPE)) {
            throw new IllegalArgumentException("the metadata key " + ENVELOPE + " is reserved");
        }
        if ((key + " " + value)
                .codePoints()
                .anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw new IllegalArgumentException("the metadata contains half a surrogate pair");
        }
    }

    /** Reads the result of {@link #pairs}. A later release may have higher limits. */
    public static Metadata ofPairs(List<String> pairs) {
        if (pairs.isEmpty()) return NONE;
        if (pairs.size() % 2 != 0) {
            throw new IllegalArgumentException("a key of the metadata has no value");
        }
        TreePMap<String, String> values = TreePMap.empty();
        for (int i = 0; i < pairs.size(); i += 2) {
            values = values.plus(pairs.get(i), pairs.get(i + 1));
        }
        return new Metadata(values);
    }

    /** Each key followed by its value, in the order of the keys. */
    public List<String> pairs() {
        if (isEmpty()) return List.of();
        List<String> pairs = new ArrayList<>();
        values.forEach((key, value) -> pairs.addAll(List.of(key, value)));
        return pairs;
    }

    /** Adds the pair, unless the key is taken or the result would exceed a limit. */
    public Metadata plusIfRoom(String key, String value) {
        boolean room =
                values.size() < KEYS_MAX && chars() + key.length() + value.length() <= CHARS_MAX;
        return room && !values.containsKey(key) ? new Metadata(values.plus(key, value)) : this;
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    private long chars() {
        return pairs().stream().mapToLong(String::length).sum();
    }

    /** A bound on the encoded size; 0 without values. Snapshot positions depend on it. */
    public int sizeBytes() {
        return isEmpty() ? 0 : PAIR_BYTES * values.size() + 3 * (int) chars();
    }
}
