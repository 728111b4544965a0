package io.ringfence.client;

import java.util.function.Function;

/**
 * The outcome of a request. Each request gets exactly one.
 *
 * @param <R> the result
 */
public sealed interface Outcome<R> {
    /** Applied, and durable on a majority. For a read, the result was returned. */
    record Done<R>(R result) implements Outcome<R> {}

    /** Certainly not applied. */
    record Rejected<R>(Rejection rejection) implements Outcome<R> {}

    /** May or may not be applied, now or later: the response was lost, or the request timed out. */
    record Unknown<R>(String reason) implements Outcome<R> {}

    /** Maps the result of {@code Done}, and leaves any other outcome unchanged. */
    default <T> Outcome<T> map(Function<? super R, ? extends T> mapping) {
        if (this instanceof Rejected<R> o) return new Rejected<>(o.rejection());
        if (this instanceof Unknown<R> o) return new Unknown<>(o.reason());
        return new Done<>(mapping.apply(((Done<R>) this).result()));
    }

    /**
     * The result of {@code Done}.
     *
     * @throws NotDone for {@code Rejected} and {@code Unknown}
     */
    default R orElseThrow() {
        if (this instanceof Done<R> done) return done.result();
        throw new NotDone(this);
    }

    /** Returns the result of {@code Done}, or applies the function to any other outcome. */
    default R orElseGet(Function<? super Outcome<R>, ? extends R> other) {
        return this instanceof Done<R> done ? done.result() : other.apply(this);
    }
}
