package io.ringfence.internal.replica.core;

import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.Optional;

/**
 * The outcome of a command.
 *
 * @param result null when it failed, or was not executed
 * @param thrown by the state machine
 * @param outcome the final outcome, if it is already known, for example from the session
 */
record Reply<R>(
        EntryId entry, R result, Optional<Throwable> thrown, Optional<Outcome<Payload>> outcome) {
    static <R> Reply<R> of(EntryId entry, R result) {
        return new Reply<>(entry, result, Optional.empty(), Optional.empty());
    }

    static <R> Reply<R> thrown(EntryId entry, Throwable e) {
        return new Reply<>(entry, null, Optional.of(e), Optional.empty());
    }

    static <R> Reply<R> outcome(EntryId entry, Outcome<Payload> outcome) {
        return new Reply<>(entry, null, Optional.empty(), Optional.of(outcome));
    }
}
