package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.FailureText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** A state machine and its current state, as on one replica. */
final class MachineReplica<S, C, R> {
    private static final byte[] THROWN = {1};
    private static final byte[] REPLIED = {0};

    private final StateMachine<S, C, R> machine;
    private S state;

    MachineReplica(StateMachine<S, C, R> machine) {
        this(machine, machine.empty());
    }

    MachineReplica(StateMachine<S, C, R> machine, S state) {
        this.machine = machine;
        this.state = state;
    }

    StateMachine<S, C, R> machine() {
        return machine;
    }

    S state() {
        return state;
    }

    void setState(S other) {
        state = other;
    }

    /** A copy whose state is restored from a snapshot of this state. */
    MachineReplica<S, C, R> restored() {
        return new MachineReplica<>(machine, machine.snapshots().decode(records().iterator()));
    }

    String digest() {
        return Digests.of(records());
    }

    private List<byte[]> records() {
        return Digests.records(machine.snapshots(), state, machine.version());
    }

    /** Applies an entry like a replica, by decoding the command from its bytes. */
    Result apply(LogEntry entry) {
        return apply(entry, () -> machine.codec().decodeCommand(entry.command().clone()));
    }

    /** Applies an entry with the given command, which may bypass the codec. */
    @SuppressWarnings("ReferenceEquality") // identity is intended
    Result apply(LogEntry entry, Supplier<C> command) {
        EncodedReply reply = execute(entry, command);
        EncodedReply queryReply = entry.query().length == 0 ? EncodedReply.NOTHING : query(entry);
        String replies =
                Digests.of(List.of(reply.kind, reply.bytes, queryReply.kind, queryReply.bytes));
        Object text =
                queryReply == EncodedReply.NOTHING
                        ? reply.text
                        : new Both(reply.text, queryReply.text);
        return new Result(digest(), replies, state, text);
    }

    private EncodedReply execute(LogEntry entry, Supplier<C> command) {
        try {
            Applied<S, R> applied = machine.apply(state, entry.context(), command.get());
            state = applied.state();
            return replied(applied.reply(), entry.context().version());
        } catch (Exception e) {
            return thrown(e);
        }
    }

    /** Runs the query that follows the entry. */
    private EncodedReply query(LogEntry entry) {
        try {
            C query = machine.codec().decodeCommand(entry.query().clone());
            return replied(machine.query(state, entry.context(), query), entry.context().version());
        } catch (Exception | AssertionError e) {
            return thrown(e);
        }
    }

    private EncodedReply replied(R reply, int version) {
        return new EncodedReply(REPLIED, machine.codec().encodeReply(reply, version), reply);
    }

    /** Keeps the exception's message, which replicas store and compare. */
    private static EncodedReply thrown(Throwable e) {
        String message = FailureText.deterministic(e);
        return new EncodedReply(
                THROWN, message.getBytes(StandardCharsets.UTF_8), "failed: " + message);
    }

    private record Both(Object reply, Object queryReply) {
        @Override
        public String toString() {
            return reply + ", then " + queryReply;
        }
    }

    /** An encoded reply or exception. */
    private record EncodedReply(byte[] kind, byte[] bytes, Object text) {
        private static final EncodedReply NOTHING = new EncodedReply(new byte[0], new byte[0], "");
    }
}
