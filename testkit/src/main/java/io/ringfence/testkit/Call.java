package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.EventSourcedMachine.EncodingFailure;
import io.ringfence.api.internal.MachineOfKinds;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Calls a state machine for one command, and distinguishes a rejection from a programming error.
 * The methods return empty for a rejection.
 *
 * @param command if it has a null field, it may be rejected by a {@link NullPointerException}, and
 *     may get a null reply: the node handles both, and few applications check each field for null
 */
record Call(Codec<?, ?> codec, LogEntry at, Object command) {
    <E, R> Optional<Decision<E, R>> decide(Supplier<Decision<E, R>> decide) {
        return result("decide", decide);
    }

    /** The decision with the reply that its client gets. */
    <E, R> Optional<Decision<E, R>> replied(Decision<E, R> decision, Object after) {
        return result(
                        "the reply function",
                        () ->
                                new Decision<>(
                                        decision.events(),
                                        decision.replyFrom(after),
                                        decision.effects()))
                .filter(each -> isValidReply("decide", each.reply()));
    }

    <S, R> Optional<Applied<S, R>> applyCommand(Supplier<Applied<S, R>> apply) {
        Optional<Applied<S, R>> applied = result("apply", apply);
        if (applied.isPresent() && applied.get().state() == null) {
            throw violation(Property.NO_NULL_RESULT, "apply returned a null state");
        }
        // The state has changed even without a reply.
        applied.ifPresent(each -> isValidReply("apply", each.reply()));
        return applied;
    }

    <R> Optional<R> query(Supplier<R> query) {
        return result("query", () -> Optional.ofNullable(query.get()))
                .filter(reply -> isValidReply("query", reply.orElse(null)))
                .flatMap(reply -> reply);
    }

    <S, E> Optional<S> fold(EventSourced<S, ?, E, ?> machine, S before, List<E> events) {
        Optional<S> state = Optional.of(before);
        for (E event : events) {
            state = state.flatMap(current -> result("apply", () -> machine.apply(current, event)));
        }
        return state;
    }

    /** A timer has no client to report a failure to, so every exception is a violation. */
    static <T> T onTimer(LogEntry at, String key, Supplier<T> call) {
        try {
            return Objects.requireNonNull(call.get(), "onTimer returned null");
        } catch (Exception | Error e) {
            String what = Result.text(e) + origin(e);
            throw new Violation(Property.TIMERS_FIRE, at, "timer: " + Result.text(key), what)
                    .causedBy(e);
        }
    }

    private <T> Optional<T> result(String method, Supplier<T> call) {
        T result;
        try {
            result = call.get();
        } catch (NullPointerException e) {
            if (Shape.containsNull(command)) return Optional.empty();
            throw error(method, e);
        } catch (EncodingFailure e) {
            // The decision of an entity encodes its values, and a codec may replace a null.
            if (codec instanceof MachineOfKinds.Commands && Shape.containsNull(command)) {
                return Optional.empty();
            }
            throw violation(Property.NO_PROGRAMMING_ERROR, e.getMessage()).causedBy(e);
        } catch (Exception e) {
            return Optional.empty();
        } catch (Error e) {
            // A null falls through a chain of instanceof. Only an error in apply stops a replica.
            boolean harmless = e instanceof AssertionError && !method.equals("apply");
            if (harmless && Shape.containsNull(command)) return Optional.empty();
            throw error(method, e);
        }
        if (result != null) return Optional.of(result);
        throw violation(Property.NO_NULL_RESULT, method + " returned null");
    }

    private boolean isValidReply(String method, Object reply) {
        if (reply != null || supportsNullReplies()) return true;
        if (Shape.containsNull(command)) return false;
        throw violation(
                Property.NO_NULL_RESULT,
                method + " returned a null reply, which the codec does not support");
    }

    private boolean supportsNullReplies() {
        try {
            return codec.decodeReply(codec.encodeReply(null)) == null;
        } catch (Exception | AssertionError e) {
            return false;
        }
    }

    private Violation error(String method, Throwable e) {
        String what = method + " threw " + Result.text(e) + origin(e);
        return violation(Property.NO_PROGRAMMING_ERROR, what).causedBy(e);
    }

    /** The first frame outside of the JDK. */
    private static String origin(Throwable e) {
        for (StackTraceElement frame : e.getStackTrace()) {
            if (!frame.getClassName().startsWith("java.")) return "\n  at " + frame;
        }
        return "";
    }

    private Violation violation(Property property, String what) {
        return new Violation(property, at, "command: " + Result.text(command), what);
    }
}
