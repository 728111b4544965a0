package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.context.ExceptionText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** A state machine with its state, as a replica has them. */
final class Copy<S, C, R> {
    private static final byte[] THROWN = {1};
    private static final byte[] REPLIED = {0};

    private final StateMachine<S, C, R> machine;
    private S state;

    Copy(StateMachine<S, C, R> machine) {
        this(machine, machine.empty());
    }

    Copy(StateMachine<S, C, R> machine, S state) {
        this.machine = machine;
        this.state = state;
    }

    StateMachine<S, C, R> machine() {
        return machine;
    }

    S state() {
        return state;
    }

    /** Continues from that state. */
    void become(S other) {
        state = other;
    }

    /** The same machine, with what a snapshot of this state brings back. */
    Copy<S, C, R> restored() {
        return new Copy<>(machine, machine.snapshots().decode(records().iterator()));
    }

    String digest() {
        return Digests.of(records());
    }

    private List<byte[]> records() {
        return Digests.records(machine.snapshots(), state, machine.version());
    }

    /** Applies an entry as a replica does, which knows the bytes of the command only. */
    Result apply(LogEntry entry) {
        return apply(entry, () -> machine.codec().decodeCommand(entry.command().clone()));
    }

    /** The same with a command that may never have been bytes. */
    @SuppressWarnings("ReferenceEquality") // the very same object is meant
    Result apply(LogEntry entry, Supplier<C> command) {
        Said reply = execute(entry, command);
        Said answer = entry.query().length == 0 ? Said.NOTHING : query(entry);
        String replies = Digests.of(List.of(reply.kind, reply.bytes, answer.kind, answer.bytes));
        Object text = answer == Said.NOTHING ? reply.text : reply.text + ", then " + answer.text;
        return new Result(digest(), replies, state, text);
    }

    private Said execute(LogEntry entry, Supplier<C> command) {
        try {
            Applied<S, R> applied = machine.apply(state, entry.context(), command.get());
            state = applied.state();
            return replied(applied.reply(), entry.context().version());
        } catch (Exception e) {
            return thrown(e);
        }
    }

    /** Asks what stands beside an entry. */
    private Said query(LogEntry entry) {
        try {
            C query = machine.codec().decodeCommand(entry.query().clone());
            return replied(machine.query(state, query), entry.context().version());
        } catch (Exception | AssertionError e) {
            return thrown(e);
        }
    }

    private Said replied(R reply, int version) {
        return new Said(REPLIED, machine.codec().encodeReply(reply, version), reply);
    }

    /** What replicas remember of the exception, and compare. */
    private static Said thrown(Throwable e) {
        String message = ExceptionText.steadily(e);
        return new Said(THROWN, message.getBytes(StandardCharsets.UTF_8), "failed: " + message);
    }

    /** A reply, or what was thrown in its place. */
    private record Said(byte[] kind, byte[] bytes, Object text) {
        private static final Said NOTHING = new Said(new byte[0], new byte[0], "");
    }
}
