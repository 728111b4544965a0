package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Function;

/** The outcome of a request: done, rejected or unknown. */
public sealed interface Answer<T> {
    record Done<T>(T value) implements Answer<T> {}

    /**
     * Certainly nothing was applied.
     *
     * @param status the HTTP status; {@link #UNREACHED} if the connection failed
     * @param problem the response body
     */
    record Rejected<T>(int status, String detail, JsonNode problem) implements Answer<T> {}

    /** The request may have been applied, or may still be. */
    record Unknown<T>(String reason) implements Answer<T> {}

    int UNREACHED = 0;

    default boolean isDone() {
        return this instanceof Done;
    }

    default boolean isRejected(int status) {
        return this instanceof Rejected<T> rejected && rejected.status() == status;
    }

    /** The value. Fails unless the outcome is {@link Done}. */
    default T done() {
        if (this instanceof Done<T> done) return done.value();
        throw new AssertionError("not done: " + this);
    }

    default Rejected<T> rejected() {
        if (this instanceof Rejected<T> rejected) return rejected;
        throw new AssertionError("not rejected: " + this);
    }

    default <U> Answer<U> map(Function<T, U> change) {
        if (this instanceof Done<T> d) return new Done<>(change.apply(d.value()));
        if (this instanceof Rejected<T> r) {
            return new Rejected<>(r.status(), r.detail(), r.problem());
        }
        if (this instanceof Unknown<T> u) return new Unknown<>(u.reason());
        throw new AssertionError("no such answer: " + this);
    }
}
