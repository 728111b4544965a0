package io.ringfence.multijvm.harness.history;

import java.util.List;

/**
 * What an object may answer that does one thing at a time. A pure function over immutable states.
 *
 * @param <S> a state, with {@code equals}
 */
public interface Model<S> {
    S empty();

    /**
     * The states in which the object may be after that operation took effect in the given one; none
     * when it cannot have done so there with that result. Of an open one only those that matter:
     * never to take effect is always possible.
     */
    List<S> after(S state, Operation operation);

    /** Open operations for which this is equal can stand for one another, and nobody can tell. */
    Object likeness(Operation open);

    /** Whether that open operation cannot take effect any more, whatever follows this state. */
    boolean isSpent(S state, Operation open);
}
