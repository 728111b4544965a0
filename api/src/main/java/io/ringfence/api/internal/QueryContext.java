package io.ringfence.api.internal;

import io.ringfence.api.Context;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Carries the context of a query through a state machine's override that has no parameter for it,
 * and that calls the default implementation or another state machine.
 */
public final class QueryContext {
    private static final ThreadLocal<Context> CURRENT = new ThreadLocal<>();

    private QueryContext() {}

    public static <R> R during(Context context, Supplier<R> query) {
        Context outer = CURRENT.get();
        CURRENT.set(context);
        try {
            return query.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Empty outside {@link #during}. */
    public static Optional<Context> current() {
        return Optional.ofNullable(CURRENT.get());
    }
}
