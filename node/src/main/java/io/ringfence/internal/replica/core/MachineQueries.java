package io.ringfence.internal.replica.core;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.codec.TypeGate;
import io.ringfence.internal.replica.state.ReadAhead;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.leader.ReadTime;
import java.util.Optional;
import java.util.function.BiFunction;

/** Answers queries from the current state of a {@link Machine}. */
record MachineQueries<S, C, R>(Machine<S, C, R> machine, ReadAhead<C> reads) {
    private static final String ANSWERING = "answering a query";

    Outcome<Payload> query(Payload query, ReadTime time) {
        return answer(query, (now, asked) -> Optional.of(call(now, time, asked))).orElseThrow();
    }

    /** Calls the state machine's query handler, and propagates its exceptions. */
    R call(S now, ReadTime time, C query) {
        R answer = machine.stateMachine().query(now, machine.queryContext(time), query);
        return requireNonNull(answer, "query returned null");
    }

    /** Runs a query with a custom handler; empty if the handler has no result yet. */
    Optional<Outcome<Payload>> answer(Payload query, BiFunction<S, C, Optional<R>> handler) {
        C decoded = reads.take(query).orElse(null);
        try {
            if (decoded == null) decoded = machine.codec().decodeCommand(query.toByteArray());
        } catch (Throwable e) {
            return Optional.of(undecodable(e));
        }
        try {
            return handler.apply(machine.state(), decoded).map(this::answer);
        } catch (StateUnavailable e) {
            return Optional.of(unavailable(e));
        } catch (AwaitsUpgrade e) {
            return Optional.of(undecodable(e));
        } catch (Throwable e) {
            return Optional.of(new Outcome.Rejected<>(machine.rejection(ANSWERING, e)));
        }
    }

    private Outcome<Payload> undecodable(Throwable e) {
        if (e instanceof AwaitsUpgrade later) machine.types().refused(later);
        return ofLaterRelease(e)
                .filter(any -> MachineFormats.isJson(machine.codec()))
                .orElseGet(() -> new Outcome.Rejected<>(machine.rejection(ANSWERING, e)));
    }

    /** The rejection of a query that has failed at a name which a later release may know. */
    static Optional<Outcome<Payload>> ofLaterRelease(Throwable e) {
        return TypeGate.unknownName(e)
                .map(
                        name ->
                                awaitingUpgrade(
                                        "the release that got the query does not know "
                                                + name
                                                + ": ringfence status names the nodes to upgrade"));
    }

    private Outcome<Payload> answer(R result) {
        return machine.types()
                .unreadableReply(result)
                .map(MachineQueries::awaitingUpgrade)
                .orElseGet(() -> machine.replies().answer(result, machine.applied()));
    }

    static Outcome<Payload> unavailable(StateUnavailable e) {
        return new Outcome.Rejected<>(new Rejection.NotServing(e.getMessage()));
    }

    private static Outcome<Payload> awaitingUpgrade(String why) {
        return new Outcome.Rejected<>(Rejection.Overloaded.ofUpgrade(why));
    }
}
