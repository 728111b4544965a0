package io.ringfence.api.internal;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.codec.StoredDefaults;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the JSON codecs of a state machine, and adapts them to a replica. */
public final class MachineFormats {
    private MachineFormats() {}

    /**
     * The codec whose replies have all fields, because clients do not know the group's defaults.
     */
    public static <C, R> Codec<C, R> ofReplica(Codec<C, R> codec) {
        JsonCommands<C, R> json = json(codec);
        return json == null ? codec : new JsonCommands<>(json.command(), json.reply(), true);
    }

    /**
     * The state machine with codecs that read and write by the defaults that a group has stored.
     */
    public static <S, C, R> StateMachine<S, C, R> with(
            Supplier<MissingFields> stored, StateMachine<S, C, R> machine) {
        JsonCommands<C, R> json = json(machine.codec());
        Codec<C, R> codec =
                json == null
                        ? machine.codec()
                        : new JsonCommands<>(
                                json.command().with(stored, TypeGraph.ROOT, ReleaseTypes.COMMANDS),
                                json.reply().with(stored));
        SnapshotCodec<S> snapshots = StoredDefaults.with(stored, machine.snapshots());
        return machine instanceof EventSourcedMachine<S, C, ?, R> sourced
                ? sourced.with(stored, codec, snapshots)
                : new WithCodecs<>(machine, codec, snapshots);
    }

    public static ReleaseTypes types(StateMachine<?, ?, ?> machine) {
        Optional<MachineOfKinds<?, ?, ?, ?>> kinds = MachineOfKinds.in(machine);
        if (kinds.isPresent()) return kinds.get().types();
        EventCodec<?> events =
                machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                        ? sourced.events()
                        : null;
        return ReleaseTypes.of(
                machine.snapshots(), events, json(machine.codec()), machine.retired());
    }

    /** False for a user's own codec. */
    public static boolean isJson(Codec<?, ?> codec) {
        return json(codec) != null || codec instanceof MachineOfKinds.Commands;
    }

    /** Null for a user's own codec. */
    public static <C, R> JsonCommands<C, R> json(Codec<C, R> codec) {
        if (codec instanceof JsonCodec<C, R> plain) {
            return JsonCommands.of(plain.commands(), plain.replies());
        }
        return codec instanceof JsonCommands<C, R> json ? json : null;
    }
}
