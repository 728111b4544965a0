package io.ringfence.api.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.protocol.internal.types.TypeComparison.Gap;
import java.util.List;

/** What stored values may contain, and a release that was rolled back lacks (ADR 0081). */
public record LaterNames(List<Gap> gaps) {
    static final LaterNames NONE = new LaterNames(List.of());

    public boolean isEmpty() {
        return gaps.isEmpty();
    }

    /** Such as "the field Order.note". */
    public List<String> described() {
        return gaps.stream().map(TypeGate::describe).distinct().toList();
    }

    /**
     * Reads a value, and throws {@link AwaitsUpgrade} if it contains one of these names. A class
     * may skip an unknown field, or substitute a default for an unknown constant or for a null. So
     * the value is written again, which must neither lose such a name nor fill such a field.
     */
    public <T> T read(String role, JsonType<T> type, byte[] json) {
        if (isEmpty()) return value(role, type, json);
        T value;
        try {
            value = value(role, type, json);
        } catch (IllegalArgumentException e) {
            throw AwaitsUpgrade.ofUnknown(
                    TypeGate.unknownName(e).orElse("such a value (" + e.getMessage() + ")"), e);
        }
        requireKnown(role, type, new String(json, UTF_8), value);
        return value;
    }

    /** Only the leader reads a command, so its constructor may generate a missing id. */
    private static <T> T value(String role, JsonType<T> type, byte[] json) {
        return role.equals(ReleaseTypes.COMMANDS) ? type.read(json) : type.readStored(json);
    }

    /** The check of {@link #read}, for a value that has been read from that JSON. */
    public <T> void requireKnown(String role, JsonType<T> type, String json, T value) {
        for (Gap gap : gaps) {
            if (gap.role().equals(role) && isMisread(gap, json, type, value)) {
                throw AwaitsUpgrade.ofUnknown(TypeGate.describe(gap), null);
            }
        }
    }

    private static <T> boolean isMisread(Gap gap, String stored, JsonType<T> type, T value) {
        int before = count(gap, stored);
        if (gap.isOfNull()) return before < count(gap, new String(type.write(value), UTF_8));
        if (before == 0 || gap.isOfEntity() || gap.read().isPresent()) return false;
        // A client also writes the fields that the group leaves out.
        JsonType<T> writer = gap.role().equals(ReleaseTypes.COMMANDS) ? type.whole() : type;
        return before > count(gap, new String(writer.write(value), UTF_8));
    }

    /** In the key of a map, a backslash precedes the closing quote. */
    private static int count(Gap gap, String json) {
        String name = '"' + gap.member().substring(gap.member().indexOf('=') + 1);
        int count = 0;
        for (int at = json.indexOf(name); at >= 0; at = json.indexOf(name, at + 1)) {
            int end = at + name.length();
            if (json.startsWith("\"", end) || json.startsWith("\\", end)) count++;
        }
        return count;
    }
}
