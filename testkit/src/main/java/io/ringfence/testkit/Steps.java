package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.internal.replica.entity.store.EntityMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Runs single commands as a group does: through the codecs, the leader and the replicas. */
final class Steps<S, C, R> {
    private final StateMachine<S, C, R> machine;
    private final RoundTrip<C, byte[]> commands;
    private final RoundTrip<R, byte[]> replies;
    private final RoundTrip<S, List<byte[]>> states;

    /** An event-sourced state machine must be wrapped in an {@link EventSourcedMachine}. */
    Steps(StateMachine<S, C, R> machine) {
        this.machine = machine;
        this.commands = RoundTrip.ofCommands(machine.codec());
        this.replies = RoundTrip.ofReplies(machine.codec());
        this.states = RoundTrip.ofStates(machine.snapshots(), machine.version());
    }

    /**
     * The state of two replicas at one entry.
     *
     * @param live the state that never went through a snapshot
     * @param restored the state restored from a snapshot of the live state
     * @param digest the digest of that snapshot
     */
    record Replicas<S>(S live, S restored, String digest) {}

    Replicas<S> empty(LogEntry at) {
        return replicas(at, machine.empty());
    }

    private Replicas<S> replicas(LogEntry at, S live) {
        List<byte[]> records = states.encode(at, live);
        String digest = Digests.of(records);
        // Entities are bytes, which their decisions have read back.
        if (live instanceof EntityMap) return new Replicas<>(live, live, digest);
        return new Replicas<>(live, states.decode(at, live, records), digest);
    }

    /** Returns the state after the command; a rejected command leaves it as it is. */
    Replicas<S> submit(Replicas<S> before, LogEntry at, C command) {
        Call call = new Call(machine.codec(), at, command);
        Optional<C> received = sent(call, commands, command);
        if (received.isEmpty()) return before;
        if (machine instanceof EventSourcedMachine<S, C, ?, R> sourced) {
            return decide(sourced, before, call, received.get());
        }
        return replicate(
                before,
                call,
                state ->
                        call.applyCommand(
                                () -> machine.apply(state, at.context(), received.get())));
    }

    void query(Replicas<S> state, LogEntry at, C query) {
        Call call = new Call(machine.codec(), at, query);
        sent(call, commands, query)
                .flatMap(received -> call.query(() -> runQuery(state.live, at, received)))
                .ifPresent(reply -> sent(call, replies, reply));
        requireUnchanged(state, call, Property.QUERIES_CHANGE_NOTHING);
    }

    private R runQuery(S state, LogEntry at, C query) {
        return machine instanceof EventSourcedMachine<S, C, ?, R> sourced
                ? sourced.definition().query(state, at.context(), query)
                : machine.query(state, at.context(), query);
    }

    private <E> Replicas<S> decide(
            EventSourcedMachine<S, C, E, R> sourced, Replicas<S> before, Call call, C command) {
        EventSourced<S, C, E, R> definition = sourced.definition();
        Optional<Decision<E, R>> decision =
                call.decide(() -> definition.decide(before.live, call.at().context(), command));
        requireUnchanged(before, call, Property.DECIDING_CHANGES_NOTHING);
        if (decision.isEmpty()) return before;
        List<E> events = new ArrayList<>();
        for (E event : decision.get().events()) {
            Optional<E> decoded = sent(call, RoundTrip.ofEvents(sourced.events()), event);
            if (decoded.isEmpty()) return before;
            events.add(decoded.get());
        }
        Decision<E, R> decided = decision.get();
        if (decided.reply() == null) {
            decision =
                    call.fold(definition, before.live, events)
                            .flatMap(after -> call.replied(decided, after));
            requireUnchanged(before, call, Property.STATE_IS_KEPT);
            if (decision.isEmpty()) return before;
        }
        R reply = decision.get().reply();
        if (reply != null && sent(call, replies, reply).isEmpty()) return before;
        if (events.isEmpty()) return before;
        try {
            return replicate(
                    before,
                    call,
                    state -> call.fold(definition, state, events).map(s -> new Applied<>(s, null)));
        } catch (Violation e) {
            throw e.ofEvents();
        }
    }

    /**
     * What the receiver gets, or empty for a rejection. A codec may replace a null field, as
     * Protocol Buffers do.
     */
    private static <T> Optional<T> sent(Call call, RoundTrip<T, byte[]> trip, T value) {
        if (Shape.containsNull(call.command())) return trip.unchecked(value);
        return trip.unlessRejected(call.at(), value);
    }

    /** Applies an entry on both replicas. */
    private Replicas<S> replicate(
            Replicas<S> before, Call call, Function<S, Optional<Applied<S, R>>> entry) {
        Optional<Applied<S, R>> live = entry.apply(before.live);
        requireUnchanged(
                before,
                call,
                live.isPresent() ? Property.STATE_IS_KEPT : Property.EXCEPTIONS_CHANGE_NOTHING);
        live.map(Applied::reply).ifPresent(reply -> sent(call, replies, reply));
        Replicas<S> after = live.map(each -> replicas(call.at(), each.state())).orElse(before);
        Optional<String> difference = difference(call, live, entry.apply(before.restored), after);
        if (difference.isEmpty()) return after;
        Optional<String> again = difference(call, live, entry.apply(before.live), after);
        if (again.isPresent()) {
            throw new Violation(Property.REPEATABLE, call.at(), "in two runs, " + again.get());
        }
        throw new Violation(
                Property.RESTORED_GOES_ON,
                call.at(),
                "command: " + Result.text(call.command()),
                "on a live and on a restored replica, " + difference.get(),
                "live, before the command: " + Result.text(before.live),
                "restored, before the command: " + Result.text(before.restored));
    }

    /** Replicas compare the bytes of states and replies; the values only explain a difference. */
    private Optional<String> difference(
            Call call,
            Optional<Applied<S, R>> one,
            Optional<Applied<S, R>> other,
            Replicas<S> after) {
        if (one.isPresent() != other.isPresent()) {
            return Optional.of("the command is accepted once and rejected once");
        }
        if (one.isEmpty()) return Optional.empty();
        if (!digest(call, other.get().state()).equals(after.digest)) {
            return Optional.of(explained("states", one.get().state(), other.get().state()));
        }
        R first = one.get().reply();
        R second = other.get().reply();
        if (replies.sameBytes(first, second)) return Optional.empty();
        return Optional.of(explained("replies", first, second));
    }

    private static String explained(String what, Object one, Object other) {
        String both = Result.text(one) + " and " + Result.text(other);
        return "the "
                + what
                + " differ: "
                + Difference.between(one, other).orElse("in the bytes of " + both);
    }

    private void requireUnchanged(Replicas<S> state, Call call, Property property) {
        if (digest(call, state.live).equals(state.digest)) return;
        throw new Violation(
                property,
                call.at(),
                "first: " + Result.text(state.restored),
                "then: " + Result.text(state.live));
    }

    private String digest(Call call, S state) {
        return Digests.of(states.encode(call.at(), state));
    }
}
