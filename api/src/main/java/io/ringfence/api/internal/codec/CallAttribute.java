package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.DatabindContext;

/**
 * An attribute of one call of a writer or a reader, which is released when the call ends. Jackson's
 * caches keep the attributes of the call that filled them, and would keep a whole state in the
 * heap.
 */
final class CallAttribute<T> implements AutoCloseable {
    private T value;

    CallAttribute(T value) {
        this.value = value;
    }

    /** The value of the attribute whose key is that class; null if the call has none. */
    static <T> T of(DatabindContext call, Class<T> key) {
        return call.getAttribute(key) instanceof CallAttribute<?> found
                ? key.cast(found.value)
                : null;
    }

    @Override
    public void close() {
        value = null;
    }
}
