package io.ringfence.api.internal.codec;

import java.util.Collection;
import java.util.Map;

/** Which fields the JSON omits, because a missing field is read as the same value. */
public enum JsonForm {
    /** Omits nothing. */
    WHOLE,
    /** Omits fields that are null, 0 or false. */
    WITHOUT_NULLS,
    /** Also omits empty collections and maps. */
    WITHOUT_EMPTY;

    /** Whether a missing field of that type is read as an empty collection or map. */
    public boolean readsMissingAsEmpty(Class<?> type) {
        return this == WITHOUT_EMPTY
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }
}
