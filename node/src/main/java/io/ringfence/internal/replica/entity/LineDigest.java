package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.encoding.Frames;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * The digest in an exported line (ADR 0089). It starts with {@link StoredEntity#digest}. If the
 * entity has timers, or its state was converted, three short hashes follow: of the converted JSON,
 * of the line's timers, and of the stored timers, whose times may be in the heap.
 */
public record LineDigest(String text) {
    private static final Pattern FORM = Pattern.compile("[0-9a-f]{16}(-[0-9a-f]{24})?");
    private static final int STATE_LENGTH = 16;
    private static final int PART_LENGTH = 8;
    private static final String PLAIN =
            parts("", Collections.emptySortedMap(), Collections.emptySortedMap());

    /** Empty unless the text has the form of a digest. */
    public static Optional<LineDigest> parse(String text) {
        return FORM.matcher(text).matches() ? Optional.of(new LineDigest(text)) : Optional.empty();
    }

    /**
     * @param converted the line's state if it is stored in an earlier revision, and otherwise empty
     * @param timers those of the line
     */
    static LineDigest of(StoredEntity stored, String converted, SortedMap<String, Long> timers) {
        boolean plain = converted.isEmpty() && timers.isEmpty();
        return new LineDigest(
                stored.digest() + (plain ? "" : "-" + parts(converted, timers, stored.timers())));
    }

    private static String parts(
            String converted, SortedMap<String, Long> shown, SortedMap<String, Long> stored) {
        return hash(Frames.bytes(converted)) + hash(shown) + hash(stored);
    }

    private static String hash(SortedMap<String, Long> timers) {
        return hash(new StoredEntity(Frames.NONE, timers).value());
    }

    private static String hash(byte[] bytes) {
        return StoredEntity.digest(bytes).substring(0, PART_LENGTH);
    }

    private String part(int number) {
        String parts = text.length() == STATE_LENGTH ? PLAIN : text.substring(STATE_LENGTH + 1);
        return parts.substring(number * PART_LENGTH, (number + 1) * PART_LENGTH);
    }

    /** The digest of the stored state. */
    public String state() {
        return text.substring(0, STATE_LENGTH);
    }

    /** Whether the export has converted the stored state. */
    boolean isOfConversion() {
        return !PLAIN.startsWith(part(0));
    }

    /** Whether the export has converted the stored state to exactly this JSON. */
    boolean isOfConversionTo(byte[] json) {
        return part(0).equals(hash(json));
    }

    /** Whether the export has written these timers. */
    boolean isOfLineWith(SortedMap<String, Long> timers) {
        return part(1).equals(hash(timers));
    }

    /** Whether the entity has the timers that it had at the export. */
    boolean isOfTimersOf(StoredEntity stored) {
        return part(2).equals(hash(stored.timers()));
    }
}
