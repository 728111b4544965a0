package io.ringfence.internal.replica;

import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.JsonFormat;
import io.ringfence.internal.context.MachineErrors;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.log.Entry;
import java.util.List;

/**
 * Calls into user code that must succeed for the replica to continue. If one fails, the error is
 * logged, and the replica halts with {@link CannotApply}.
 */
final class MachineCalls {
    static final String UPGRADING = "converting the state to the new data format";

    private final MachineErrors errors;

    MachineCalls(MachineErrors errors) {
        this.errors = errors;
    }

    <S> S upgrade(StateMachine<S, ?, ?> machine, S state) {
        try {
            return JsonFormat.upgraded(machine, state);
        } catch (Throwable e) {
            errors.log(UPGRADING, e);
            throw CannotApply.ofJvm(UPGRADING, e);
        }
    }

    @SuppressWarnings("unchecked") // the leader on this node decodes with the same codec
    <E> List<E> decode(EventSourcedMachine<?, ?, E, ?> machine, Entry entry, List<Payload> events) {
        Object read = entry.takeDecoded();
        try {
            return read == null ? machine.decode(events) : (List<E>) read;
        } catch (Throwable e) {
            errors.log("decoding an event", e);
            throw CannotApply.unreadable("an event", e);
        }
    }

    <S, E> S fold(EventSourcedMachine<S, ?, E, ?> machine, S state, List<E> events) {
        try {
            return machine.fold(state, events);
        } catch (Throwable e) {
            errors.log("applying an event", e);
            throw CannotApply.inapplicable(e);
        }
    }
}
