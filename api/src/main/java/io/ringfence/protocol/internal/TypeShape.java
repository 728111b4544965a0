package io.ringfence.protocol.internal;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The kinds and fields of a release's commands, events, replies and state.
 *
 * @param text a {@code TypeGraph}; equal on all nodes that run a release
 * @param defaults the JSON of fields' default values, by the field's name (ADR 0073). An active
 *     shape has only those of the fields that older data may lack. Reserved names have what {@code
 *     Rollback} needs, the {@code KindMarks}, and the records that have joined a sealed type (ADR
 *     0080)
 */
public record TypeShape(String text, SortedMap<String, String> defaults) {
    /**
     * Precedes the default of a class that has a constructor without parameters. Data from before
     * the first shape may lack such a field too, and the field is written also when it has that
     * value.
     */
    public static final String PRESET = "=";

    /** Of a group that has not learnt its shape yet, and of codecs that are the user's own. */
    public static final TypeShape NONE = new TypeShape("");

    public TypeShape {
        // Many log positions hold the same text, and leaders compare it at each tick.
        text = text.intern();
        defaults = Collections.unmodifiableSortedMap(new TreeMap<>(defaults));
    }

    public TypeShape(String text) {
        this(text, Collections.emptySortedMap());
    }

    public boolean isEmpty() {
        return text.isEmpty();
    }

    public boolean hasTypesOf(TypeShape other) {
        return text.equals(other.text);
    }

    /** Eight digits by which operators tell shapes apart; empty for {@link #NONE}. */
    public String id() {
        if (isEmpty()) return "";
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /** The size in an entry. Snapshot positions depend on it. */
    public int sizeBytes() {
        int bytes = sizeBytes(text);
        for (Map.Entry<String, String> each : defaults.entrySet()) {
            bytes += 16 + sizeBytes(each.getKey()) + sizeBytes(each.getValue());
        }
        return bytes;
    }

    private static int sizeBytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    @Override
    public String toString() {
        return isEmpty() ? "none" : id();
    }
}
