package io.ringfence.entity.internal;

import io.ringfence.api.internal.FailureText;
import io.ringfence.entity.internal.encoding.Frames;
import java.util.Optional;

/**
 * A stored state as exports show it: migrated to this release's class, with all fields.
 *
 * @param json the stored JSON if the state is unreadable
 * @param value empty if the state is unreadable
 * @param unreadable why this release cannot read the state
 */
public record WholeState<S>(String json, Optional<S> value, Optional<String> unreadable) {
    /** Takes the bytes of a state that is not empty. Calls the user's constructors. */
    public static <S> WholeState<S> of(Kind<S, ?, ?, ?> kind, String id, byte[] stored) {
        try {
            S value = kind.state(id, stored);
            String json = Frames.text(kind.states().withAllFields(value));
            return new WholeState<>(json, Optional.of(value), Optional.empty());
        } catch (RuntimeException e) {
            return new WholeState<>(
                    Frames.text(RevisedJson.of(stored).json()),
                    Optional.empty(),
                    Optional.of(FailureText.part(e)));
        }
    }
}
