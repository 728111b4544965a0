package io.ringfence.multijvm.harness.history;

import java.util.List;

/**
 * The sequential specification of an object: a pure function over immutable states.
 *
 * @param <S> a state, with {@code equals}
 */
public interface Model<S> {
    S empty();

    /**
     * The possible states after the operation takes effect in the given state; none if its result
     * is impossible there. For an open operation (one with an unknown outcome), only the states
     * that matter: it may always have had no effect.
     */
    List<S> after(S state, Operation operation);

    /** Open operations for which this is equal are interchangeable. */
    Object likeness(Operation open);

    /** Whether that open operation cannot take effect any more, whatever follows this state. */
    boolean isSpent(S state, Operation open);
}
