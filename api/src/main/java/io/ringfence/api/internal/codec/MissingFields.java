package io.ringfence.api.internal.codec;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * What the group's shape says about some JSON, mainly what a missing field means (ADR 0073).
 *
 * @param shaped whether the JSON belongs to a group that has a shape
 * @param defaults those of that shape for Kotlin classes
 * @param initial the initial values of that shape for Java classes, unless this release has the
 *     same
 * @param omitted the initial values of the fields that were added to an entity's Java classes. Such
 *     a field is left out when it has that value, so that the previous release reads it
 * @param originals by their places in the shape
 */
public record MissingFields(
        Use use,
        boolean shaped,
        Map<Place, String> defaults,
        Map<InitialValues.Slot, String> initial,
        Map<OmittedFields.Name, String> omitted,
        Map<String, OriginalRecord> originals,
        LaterNames later) {
    /** Outside a group, and in a group that has no shape. */
    public static final MissingFields UNSHAPED =
            new MissingFields(
                    Use.STORED, false, Map.of(), Map.of(), Map.of(), Map.of(), LaterNames.NONE);

    enum Use {
        STORED,
        /** Its reader may have stored another default, or none. */
        COMMAND,
        /** Has all fields that its writer knows. */
        WHOLE_REPLY,
        /** Has all fields that its writer knows, unless their annotations leave them out. */
        EXPORT
    }

    /** The forms differ in whether an empty collection is a default worth storing. */
    record Place(JsonForm form, Field field) {}

    MissingFields in(Use other) {
        return new MissingFields(other, shaped, defaults, initial, omitted, originals, later);
    }

    /** For the whole form, which leaves those fields out whatever their values are. */
    static MissingFields hiding(Set<OmittedFields.Name> fields) {
        Map<OmittedFields.Name, String> all = new HashMap<>();
        fields.forEach(each -> all.put(each, ""));
        return new MissingFields(
                Use.STORED, false, Map.of(), Map.of(), Map.copyOf(all), Map.of(), LaterNames.NONE);
    }

    /** Whether stored data has the same meaning by both. */
    public boolean readsLike(MissingFields other) {
        return defaults.equals(other.defaults)
                && initial.equals(other.initial)
                && originals.equals(other.originals);
    }
}
