package io.ringfence.entity.internal;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.JsonEvents;
import io.ringfence.api.internal.codec.KindTypes;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.codec.TypeWalk;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.entity.Entity;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One kind of entity, with the codecs of its types. Thread-safe. */
public final class Kind<S, C, E, R> {
    /** A value's JSON, and the value that is read from that JSON. */
    public record Written<T>(byte[] json, T read) {}

    private final Entity<S, C, E, R> entity;
    private final String name;
    private final KindTypes<S, C, E, R> types;
    private final Class<?> commandClass;
    private final boolean replies;
    private final Codec<C, R> commands;
    private final EventCodec<E> events;
    private final EventCodec<S> states;

    /** A client reads a state as it reads a reply, so it ignores the fields of later releases. */
    private final Codec<C, S> sentStates;

    private Kind(Entity<S, C, E, R> entity, KindTypes<S, C, E, R> types) {
        this.entity = entity;
        this.name = entity.name();
        this.types = types;
        this.commandClass = types.classOf(ReleaseTypes.COMMANDS);
        this.replies = types.classOf(ReleaseTypes.REPLIES) != Void.class;
        this.commands = new JsonCommands<>(types.command(), types.reply(), true);
        this.events = new JsonEvents<>(types.event());
        this.states = new JsonEvents<>(types.state());
        this.sentStates = new JsonCommands<>(types.command(), types.state(), true);
    }

    /** Throws {@link IllegalArgumentException} if the name is invalid, or a type is missing. */
    public static <S, C, E, R> Kind<S, C, E, R> of(Entity<S, C, E, R> entity) {
        String name = entity.name();
        if (name == null || !name.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new IllegalArgumentException(
                    "the name of %s must be 1 to 64 of the characters a-z A-Z 0-9 _ -, but is %s"
                            .formatted(entity.getClass().getName(), ValueText.of(name)));
        }
        return new Kind<>(
                entity,
                KindTypes.of(entity.getClass(), Entity.class, entity.json().events(Void.class)));
    }

    Kind<S, C, E, R> with(Supplier<MissingFields> stored) {
        return new Kind<>(entity, types.with(stored));
    }

    public Entity<S, C, E, R> entity() {
        return entity;
    }

    public String name() {
        return name;
    }

    public KindTypes<S, C, E, R> types() {
        return types;
    }

    Class<?> commandClass() {
        return commandClass;
    }

    @SuppressWarnings("unchecked") // the class of the command has selected this kind
    public C command(Object command) {
        return (C) command;
    }

    public String idOf(Object command) {
        return EntityIds.of(name, entity.key(command(command)));
    }

    byte[] encodeCommand(Object command) {
        return commands.encodeCommand(command(command));
    }

    @SuppressWarnings("unchecked") // a decision of this kind has returned it
    byte[] encodeReply(Object reply) {
        return replies ? commands.encodeReply((R) reply) : Frames.bytes("null");
    }

    R decodeReply(byte[] json) {
        return replies ? commands.decodeReply(json) : null;
    }

    C decodeCommand(byte[] json) {
        return commands.decodeCommand(json);
    }

    /** Decodes a stored event. */
    public E event(byte[] json) {
        return events.decode(json);
    }

    /**
     * Decodes a stored state. Even the empty state is a new copy, so that a change in place cannot
     * reach another entity.
     */
    public S state(byte[] json) {
        try {
            return states.decode(json.length == 0 ? states.encode(entity.empty()) : json);
        } catch (IllegalArgumentException e) {
            throw EventSourcedMachine.failure(
                    "this release cannot read a state of the kind " + name, e);
        }
    }

    /** The state for a client, which does not know the defaults that the group has stored. */
    public EntityReply.State forClient(EntityReply.State stored) {
        if (stored.json().length == 0 || !types.stateHasDefaults()) return stored;
        return new EntityReply.State(
                stored.id(), sentStates.encodeReply(state(stored.json())), stored.deleted());
    }

    /** Decodes the state that a client has received. */
    public S received(EntityReply.State state) {
        return state.json().length == 0 ? entity.empty() : sentStates.decodeReply(state.json());
    }

    public Written<E> writeEvent(E event) {
        return written("event", events, event);
    }

    public byte[] writeState(S state) {
        return written("state", states, state).json();
    }

    private static <T> Written<T> written(String role, EventCodec<T> codec, T value) {
        try {
            byte[] json = codec.encode(value);
            T read = codec.decode(json);
            Difference.require(value, read);
            return new Written<>(json, read);
        } catch (RuntimeException e) {
            throw EventSourcedMachine.failure(
                    "the "
                            + role
                            + " "
                            + value.getClass().getName()
                            + " is not read back from its JSON",
                    e);
        }
    }

    /** Whether the kind overrides {@link Entity#onTimer}. */
    public boolean hasTimers() {
        return Stream.of(entity.getClass().getMethods())
                .anyMatch(
                        m ->
                                m.getName().equals("onTimer")
                                        && m.getDeclaringClass() != Entity.class);
    }

    /** One sentence for each type whose values cannot be stored. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (String role : ReleaseTypes.ROLES) {
            if (role.equals(ReleaseTypes.REPLIES) && !replies) continue;
            problems.addAll(TypeWalk.problems(types.of(role), "the " + role + " of " + name));
        }
        if (!problems.isEmpty()) return problems;
        try {
            writeState(Objects.requireNonNull(entity.empty(), "it is null"));
            return List.of();
        } catch (RuntimeException e) {
            return List.of("the empty state of " + name + " cannot be stored: " + e.getMessage());
        }
    }
}
