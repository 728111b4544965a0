package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.util.function.Function;

/**
 * The outcome of a request. Each request gets exactly one.
 *
 * @param <R> the state machine's reply
 */
public sealed interface Outcome<R> {
    /**
     * A command was applied once, and is durable on a quorum. A query was served from the state at
     * {@code at}.
     *
     * @param at the entry id: an increasing fencing token that an external resource can check
     * @param ageMillis for a query, an upper bound on the staleness of the state; 0 if the state
     *     includes everything that was {@code Done} before the query started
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

    /** Transforms the result of {@code Done}. Other outcomes are unchanged. */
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

    /** The result of {@code Done}, or the function's result for any other outcome. */
    default R orElseGet(Function<? super Outcome<R>, ? extends R> other) {
        return this instanceof Done<R> done ? done.result() : other.apply(this);
    }
}
