package io.ringfence.entity.internal;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.MigrationStep;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.JsonEvents;
import io.ringfence.api.internal.codec.JsonType;
import io.ringfence.api.internal.codec.KindTypes;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.codec.TypeWalk;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One kind of entity, with the codecs of its types. Thread-safe. */
public final class Kind<S, C, E, R> {
    /** A value's JSON, and the value that is read from that JSON. */
    public record Written<T>(byte[] json, T read) {}

    /** Starts what a watch gets in place of a state, and is followed by the reason. */
    private static final char UNREADABLE = '!';

    /** The reply of a kind whose replies are {@code Void}, in this release or in an earlier one. */
    private static final byte[] NO_REPLY = Frames.bytes("null");

    private final Entity<S, C, E, R> entity;
    private final String name;
    private final KindTypes<S, C, E, R> types;
    private final Class<?> commandClass;
    private final boolean replies;
    private final Codec<C, R> commands;
    private final JsonEvents<C> storedCommands;
    private final JsonEvents<E> events;
    private final EventCodec<E> wholeEvents;
    private final Revisions<S> states;
    private final Supplier<MissingFields> group;

    private Kind(
            Entity<S, C, E, R> entity, KindTypes<S, C, E, R> types, Supplier<MissingFields> group) {
        this.entity = entity;
        this.name = entity.name();
        this.types = types;
        this.commandClass = types.classOf(ReleaseTypes.COMMANDS);
        this.replies = types.classOf(ReleaseTypes.REPLIES) != Void.class;
        this.commands = new JsonCommands<>(types.command(), types.reply(), true);
        this.storedCommands = new JsonEvents<>(types.command());
        this.events = new JsonEvents<>(types.event());
        this.wholeEvents = new JsonEvents<>(types.event().whole());
        this.states = new Revisions<>(name, types, Internals.of(entity.migration()), group);
        this.group = group;
    }

    /** Throws {@link IllegalArgumentException} if the name is invalid, or a type is missing. */
    public static <S, C, E, R> Kind<S, C, E, R> of(Entity<S, C, E, R> entity) {
        String name = entity.name();
        if (name == null || !name.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new IllegalArgumentException(
                    "the name of %s must be 1 to 64 of the characters a-z A-Z 0-9 _ -, but is %s"
                            .formatted(entity.getClass().getName(), ValueText.of(name)));
        }
        Duration retention = entity.retention();
        if (retention == null || retention.isNegative()) {
            throw new IllegalArgumentException(
                    ("the retention() of the kind %s is %s: return Duration.ZERO to keep no events,"
                                    + " a positive time, or ChronoUnit.FOREVER.getDuration()")
                            .formatted(name, retention));
        }
        List<MigrationStep> steps = Internals.of(entity.migration());
        int first = steps.isEmpty() ? 1 : steps.get(0).revision();
        List<Type> former =
                steps.stream()
                        .limit(Math.max(0, steps.size() - 1))
                        .map(MigrationStep::type)
                        .toList();
        return new Kind<>(
                entity,
                KindTypes.of(
                        entity.getClass(),
                        Entity.class,
                        entity.json().events(Void.class),
                        first,
                        former),
                () -> MissingFields.UNSHAPED);
    }

    Kind<S, C, E, R> with(Supplier<MissingFields> stored) {
        return new Kind<>(entity, types.with(stored, name), stored);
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

    public Revisions<S> states() {
        return states;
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

    /** In the form that the group's shape keeps from release to release. It is not read back. */
    byte[] storedCommand(Object command) {
        return storedCommands.encode(command(command));
    }

    byte[] encodeCommand(Object command) {
        return commands.encodeCommand(command(command));
    }

    @SuppressWarnings("unchecked") // a decision of this kind has returned it
    byte[] encodeReply(Object reply) {
        return replies ? commands.encodeReply((R) reply) : NO_REPLY;
    }

    /** A reply that is already encoded, and whose value shares nothing with the given one. */
    public EntityReply.Reply detached(R reply) {
        byte[] json = encodeReply(reply);
        return new EntityReply.Reply(name, decodeReply(json), json);
    }

    R decodeReply(byte[] json) {
        return replies && !Arrays.equals(json, NO_REPLY) ? commands.decodeReply(json) : null;
    }

    C decodeCommand(byte[] json) {
        return group.get().later().read(ReleaseTypes.COMMANDS, types.command(), json);
    }

    /** Whether stored values may have names that this release lacks. */
    public boolean isRolledBack() {
        return !group.get().later().isEmpty();
    }

    /** Decodes a stored event. */
    public E event(byte[] json) {
        return group.get().later().read(ReleaseTypes.EVENTS, types.event(), json);
    }

    /** The JSON of a stored event including the fields that are left out. */
    public byte[] eventWithAllFields(byte[] json) {
        return wholeEvents.encode(event(json));
    }

    /**
     * Decodes a stored state. Even the empty state is a new copy, so that a change in place cannot
     * reach another entity.
     */
    public S state(String id, byte[] stored) {
        return stored.length == 0
                ? states.copy(id, entity.empty())
                : states.read(id, RevisedJson.of(stored));
    }

    /** The state for a client, which does not know the defaults that the group has stored. */
    public EntityReply.State forClient(EntityReply.State stored) {
        if (stored.json().length == 0) return stored;
        return new EntityReply.State(
                stored.id(), states.forClient(stored.id(), stored.json()), stored.deleted());
    }

    /** A change that fails only the watches of its own entity, although many share a poll. */
    public static EntityReply.State unreadable(String id, RuntimeException cause) {
        return new EntityReply.State(id, Frames.bytes(UNREADABLE + FailureText.part(cause)), false);
    }

    /** Decodes the state that a client has received. */
    public S received(EntityReply.State state) {
        if (state.json().length == 0) return entity.empty();
        if (state.json()[0] == UNREADABLE) {
            throw new IllegalArgumentException(Frames.text(state.json()).substring(1));
        }
        return states.received(state.id(), RevisedJson.of(state.json()));
    }

    public Written<E> writeEvent(E event) {
        return written("event", events, event);
    }

    static <T> Written<T> written(String role, JsonEvents<T> codec, T value) {
        try {
            byte[] json = codec.encode(value);
            T read = codec.readBack(json);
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
            for (JsonType<?> type : types.revisionsOf(role)) {
                problems.addAll(TypeWalk.problems(type, "the " + role + " of " + name));
            }
        }
        if (!problems.isEmpty()) return problems;
        try {
            states.write(name, Objects.requireNonNull(entity.empty(), "it is null"), states.last());
            return List.of();
        } catch (RuntimeException e) {
            return List.of("the empty state of " + name + " cannot be stored: " + e.getMessage());
        }
    }
}
