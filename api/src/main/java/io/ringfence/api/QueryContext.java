package io.ringfence.api;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Carries the context of a query through a state machine's override that has no parameter for it,
 * and that calls the default implementation or another state machine.
 */
final class QueryContext {
    private static final ThreadLocal<Context> CURRENT = new ThreadLocal<>();

    private QueryContext() {}

    static <R> R during(Context context, Supplier<R> query) {
        Context outer = CURRENT.get();
        CURRENT.set(context);
        try {
            return query.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Empty outside {@link #during}. */
    static Optional<Context> current() {
        return Optional.ofNullable(CURRENT.get());
    }
}
