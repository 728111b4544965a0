package io.ringfence.api.internal;

/** The only way behind a {@link Facade}. A method of that class would be inherited by the API. */
public final class Internals {
    private Internals() {}

    public static <T> T of(Facade<T> visible) {
        return visible.internals();
    }
}
