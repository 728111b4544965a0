package io.ringfence.entity.internal;

/**
 * The JSON of a state that an operator has given (ADR 0089).
 *
 * @param revision that of the class which reads the JSON, or {@link #UNNAMED}
 * @param whole whether its writer has left out no field that it knew, so that a missing field has
 *     its default. Otherwise a missing field means the same as in stored JSON
 */
public record GivenState(String json, int revision, boolean whole) {
    /** Only a kind without a migration reads such a state. */
    public static final int UNNAMED = 0;
}
