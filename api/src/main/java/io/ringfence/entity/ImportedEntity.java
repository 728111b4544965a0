package io.ringfence.entity;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * One element of {@link EntityClient#importFlow}.
 *
 * @param sequence the sequence number of the last event that the state includes, or 0 for none
 * @param timers the times of all the entity's timers, by name. A timer whose time has passed fires
 *     at once
 * @param <S> the state of one entity
 */
public record ImportedEntity<S>(String key, S state, long sequence, Map<String, Instant> timers) {
    /** Throws for a null, and for a negative sequence number or one with more than 18 digits. */
    public ImportedEntity {
        Objects.requireNonNull(key, "the key of an imported entity is null");
        Objects.requireNonNull(state, () -> "the state of the entity " + key + " is null");
        if (sequence < 0 || sequence > 999_999_999_999_999_999L) {
            throw new IllegalArgumentException(
                    "the sequence number of the entity %s must be from 0 to 10^18 - 1, but is %d"
                            .formatted(key, sequence));
        }
        timers = Map.copyOf(timers);
    }

    /** An entity without a sequence number and without timers. */
    public static <S> ImportedEntity<S> of(String key, S state) {
        return new ImportedEntity<>(key, state, 0, Map.of());
    }

    /** A copy with that sequence number. The entity's next event gets the number after it. */
    public ImportedEntity<S> withSequence(long sequence) {
        return new ImportedEntity<>(key, state, sequence, timers);
    }

    /** A copy that also has this timer, in place of any with the same name. */
    public ImportedEntity<S> withTimer(String name, Instant at) {
        Map<String, Instant> all = new HashMap<>(timers);
        all.put(name, at);
        return new ImportedEntity<>(key, state, sequence, all);
    }
}
