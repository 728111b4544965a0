package io.ringfence.api.internal.codec;

import java.util.Collection;
import java.util.Map;

/** Says which fields are left out of the JSON, because a missing field is read as that value. */
public enum JsonForm {
    /** None, in groups with replicas that know no version of the state machine. */
    WHOLE,
    /** Fields that are null, 0 or false. */
    WITHOUT_NULLS,
    /** Empty collections and maps, too. */
    WITHOUT_EMPTY;

    /** Whether a missing field of that type is read as an empty collection or map. */
    boolean readsMissingAsEmpty(Class<?> type) {
        return this == WITHOUT_EMPTY
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }
}
