package io.ringfence.api.internal.codec;

import java.lang.reflect.Field;
import java.util.Map;

/**
 * What the absence of a field means in some JSON (ADR 0073).
 *
 * @param shaped whether the JSON belongs to a group that has a shape
 * @param defaults those of that shape for Kotlin classes
 * @param initial the initial values of that shape for Java classes, unless this release has the
 *     same
 */
public record MissingFields(
        Use use,
        boolean shaped,
        Map<Place, String> defaults,
        Map<InitialValues.Slot, String> initial) {
    /** Outside a group, and in a group that has no shape. */
    public static final MissingFields UNSHAPED =
            new MissingFields(Use.STORED, false, Map.of(), Map.of());

    enum Use {
        STORED,
        /** Its reader may have stored another default, or none. */
        COMMAND,
        /** Has all fields that its writer knows. */
        WHOLE_REPLY
    }

    /** The forms differ in whether an empty collection is a default worth storing. */
    record Place(JsonForm form, Field field) {}

    MissingFields in(Use other) {
        return new MissingFields(other, shaped, defaults, initial);
    }
}
