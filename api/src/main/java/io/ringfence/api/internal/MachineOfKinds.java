package io.ringfence.api.internal;

import io.ringfence.api.Codec;
import io.ringfence.api.Partitioned;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.codec.KindTypes;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;

/** A state machine that consists of kinds of entity, each with JSON types of its own. */
public interface MachineOfKinds<S, C, E, R> extends Partitioned<S, C, E, R>, MachineHooks<C> {
    /** The types by the names of the kinds. */
    SortedMap<String, KindTypes<?, ?, ?, ?>> kindTypes();

    ReleaseTypes types();

    /** See {@link TypeCheck#problems}. */
    List<String> problems();

    /** An equal state machine that reads and writes by the defaults that a group has stored. */
    MachineOfKinds<S, C, E, R> with(Supplier<MissingFields> stored);

    /**
     * An equal state machine that writes each state in a revision which those readers have, and
     * obeys their marks.
     */
    MachineOfKinds<S, C, E, R> readBy(TypeReaders readers);

    /** Marks the codec of such a state machine, whose commands are JSON. */
    interface Commands<C, R> extends Codec<C, R> {
        /** Whether the encoded reply may contain the state of an entity. Decodes nothing. */
        boolean hasState(Payload reply);

        /** Whether the encoded command is an operator's, and may be as large as an entity. */
        boolean isLargeRepair(Payload command);
    }

    static Optional<MachineOfKinds<?, ?, ?, ?>> in(StateMachine<?, ?, ?> machine) {
        return machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                        && sourced.definition() instanceof MachineOfKinds<?, ?, ?, ?> kinds
                ? Optional.of(kinds)
                : Optional.empty();
    }
}
