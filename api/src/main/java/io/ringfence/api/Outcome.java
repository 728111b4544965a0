package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.util.function.Function;

/**
 * The outcome of a request. Each request gets exactly one.
 *
 * @param <R> what the state machine answers
 */
public sealed interface Outcome<R> {
    /**
     * Applied, once, and durable on a quorum. Of a query: answered from the state at {@code at}.
     *
     * @param at the entry's id: an ever-growing token that an outside resource can check
     * @param ageMillis of a query: how long ago, at most, that state was the newest; 0 when it
     *     holds all that was {@code Done} before the query was asked
     */
    record Done<R>(R result, EntryId at, long ageMillis) implements Outcome<R> {
        public Done(R result, EntryId at) {
            this(result, at, 0);
        }
    }

    /** Certainly not applied. */
    record Rejected<R>(Rejection rejection) implements Outcome<R> {}

    /** May or may not be applied, now or later: leadership or the response was lost meanwhile. */
    record Unknown<R>(String reason) implements Outcome<R> {}

    /**
     * Transforms the result of {@code Done}; {@code Rejected} and {@code Unknown} stay as they are.
     */
    default <T> Outcome<T> map(Function<? super R, ? extends T> mapping) {
        if (this instanceof Rejected<R> o) return new Rejected<>(o.rejection());
        if (this instanceof Unknown<R> o) return new Unknown<>(o.reason());
        Done<R> done = (Done<R>) this;
        return new Done<>(mapping.apply(done.result()), done.at(), done.ageMillis());
    }

    /**
     * The result of {@code Done}.
     *
     * @throws NotDone for {@code Rejected} and {@code Unknown}, with the outcome and its reason
     */
    default R orElseThrow() {
        if (this instanceof Done<R> done) return done.result();
        throw new NotDone(this);
    }

    /**
     * The result of {@code Done}, or the function's result for {@code Rejected} and {@code
     * Unknown}.
     */
    default R orElseGet(Function<? super Outcome<R>, ? extends R> other) {
        return this instanceof Done<R> done ? done.result() : other.apply(this);
    }
}
