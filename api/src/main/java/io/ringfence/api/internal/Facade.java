package io.ringfence.api.internal;

/**
 * A type of the API that has more to offer to Ringfence's own packages, which get that part from
 * {@link Internals#of}.
 *
 * @param <T> the part that applications do not see
 */
public abstract class Facade<T> {
    protected Facade() {}

    protected abstract T internals();
}
