package io.ringfence.api.internal;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.JsonEvents;
import io.ringfence.api.internal.codec.JsonSnapshots;
import io.ringfence.api.internal.codec.MappedSnapshots;
import io.ringfence.api.internal.codec.TypeWalk;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds, before a group starts, the types of its state machine whose values cannot be stored. */
public final class TypeCheck {
    private TypeCheck() {}

    /** One sentence for each problem, with its path and what to do; empty when there is none. */
    public static List<String> problems(StateMachine<?, ?, ?> machine) {
        Optional<MachineOfKinds<?, ?, ?, ?>> kinds = MachineOfKinds.in(machine);
        if (kinds.isPresent()) return kinds.get().problems();
        Set<String> problems = new LinkedHashSet<>();
        SnapshotCodec<?> snapshots = machine.snapshots();
        if (snapshots instanceof MappedSnapshots<?, ?> mapped) snapshots = mapped.codec();
        if (snapshots instanceof JsonSnapshots<?> json) {
            problems.addAll(TypeWalk.problems(json.state(), "the state"));
        }
        if (problems.isEmpty()) problems.addAll(ofEmptyState(machine));
        JsonCommands<?, ?> commands = MachineFormats.json(machine.codec());
        if (commands != null) {
            problems.addAll(TypeWalk.problems(commands.command(), "the commands"));
            problems.addAll(TypeWalk.problems(commands.reply(), "the replies"));
        }
        if (machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                && sourced.definition().events() instanceof JsonEvents<?> json) {
            problems.addAll(TypeWalk.problems(json.event(), "the events"));
        }
        return List.copyOf(problems);
    }

    private static <S> List<String> ofEmptyState(StateMachine<S, ?, ?> machine) {
        SnapshotCodec<S> snapshots = machine.snapshots();
        S empty = machine.empty();
        try {
            snapshots.verify(empty, snapshots.encode(empty, machine.version()));
            return List.of();
        } catch (RuntimeException e) {
            String why = e.getMessage() == null ? e.toString() : e.getMessage();
            return List.of(
                    "the empty state is not read back from a snapshot ("
                            + why
                            + "): change the state's types, or its SnapshotCodec");
        }
    }
}
