package io.ringfence.internal.replica.core;

import io.ringfence.api.EventCodec;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.legacy.OldReplay;
import io.ringfence.internal.replica.context.MachineErrors;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * Calls into user code that must succeed for the replica to continue. If one fails, the error is
 * logged, and the replica halts with {@link CannotApply}.
 */
final class MachineCalls {
    private static final String UPGRADING = "converting the state to the new data format";

    private final MachineErrors errors;

    MachineCalls(MachineErrors errors) {
        this.errors = errors;
    }

    <S> S reorder(OldReplay<S, ?, ?> replay, S state) {
        try {
            return replay.reordered(state);
        } catch (Throwable e) {
            errors.log(UPGRADING, e);
            throw CannotApply.ofJvm(UPGRADING, e);
        }
    }

    @SuppressWarnings("unchecked") // the leader on this node decodes with the same codec
    <E> List<E> decode(EventCodec<E> codec, Entry entry, List<Payload> events) {
        Object read = entry.takeDecoded();
        if (read != null) return (List<E>) read;
        try {
            List<E> decoded = new ArrayList<>(events.size());
            for (Payload event : events) decoded.add(codec.decode(event.toByteArray()));
            return decoded;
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
