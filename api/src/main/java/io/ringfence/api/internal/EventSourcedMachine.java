package io.ringfence.api.internal;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Partitioned;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.codec.JsonSnapshots;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.StoredDefaults;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.MutationGuard;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Adapts an event-sourced state machine to {@link StateMachine}. In a group whose log already
 * contains commands, every replica decides and applies those commands.
 */
public final class EventSourcedMachine<S, C, E, R> implements StateMachine<S, C, R> {
    private static final String NOT_PARTITIONED =
            "only a state machine that implements Partitioned can send commands";
    private static final String PUBLISH =
            ". To put a value into an outbox, use publish(outbox).persist(event, reply)";

    private final EventSourced<S, C, E, R> definition;
    private final MachineHooks<C> hooks;
    private final Codec<C, R> codec;
    private final EventCodec<E> events;
    private final SnapshotCodec<S> snapshots;

    private final Partition partition;

    /** Encodes the replies of decisions. */
    private final Codec<C, R> replies;

    public EventSourcedMachine(EventSourced<S, C, E, R> definition) {
        this(
                definition,
                definition.codec(),
                definition.events(),
                definition.snapshots(),
                Partition.WHOLE);
    }

    private EventSourcedMachine(
            EventSourced<S, C, E, R> definition,
            Codec<C, R> codec,
            EventCodec<E> events,
            SnapshotCodec<S> snapshots,
            Partition partition) {
        this.definition = definition;
        this.hooks =
                definition instanceof MachineOfKinds<S, C, E, R> kinds
                        ? kinds
                        : new MachineHooks<>() {};
        this.codec = codec;
        this.events = events;
        this.snapshots = snapshots;
        this.partition = partition;
        this.replies = MachineFormats.ofReplica(codec);
    }

    /** The same state machine for one partition. It shares the codecs with this one. */
    public EventSourcedMachine<S, C, E, R> in(Partition one) {
        return new EventSourcedMachine<>(definition, codec, events, snapshots, one);
    }

    /** See {@link MachineFormats#with}. */
    EventSourcedMachine<S, C, E, R> with(
            Supplier<MissingFields> stored, Codec<C, R> commands, SnapshotCodec<S> state) {
        if (definition instanceof MachineOfKinds<S, C, E, R> kinds) {
            MachineOfKinds<S, C, E, R> bound = kinds.with(stored);
            return new EventSourcedMachine<>(bound, bound.codec(), events, state, partition);
        }
        return new EventSourcedMachine<>(
                definition, commands, StoredDefaults.with(stored, events), state, partition);
    }

    /** See {@link MachineOfKinds#readBy}. */
    public EventSourcedMachine<S, C, E, R> readBy(TypeReaders readers) {
        return definition instanceof MachineOfKinds<S, C, E, R> kinds
                ? new EventSourcedMachine<>(
                        kinds.readBy(readers), codec, events, snapshots, partition)
                : this;
    }

    public static boolean isPartitioned(StateMachine<?, ?, ?> machine) {
        return machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                && sourced.definition instanceof Partitioned;
    }

    /** Throws {@link IllegalArgumentException} unless the state machine is {@link Partitioned}. */
    public String key(C command) {
        if (definition instanceof Partitioned<S, C, E, R> keyed) return keyed.key(command);
        throw new IllegalArgumentException(NOT_PARTITIONED);
    }

    /** The partition of the command's key, unless that is this one. May throw anything. */
    public Optional<Integer> otherPartition(Payload command) {
        if (partition.count() == 1) return Optional.empty();
        int owner =
                Partition.of(key(codec.decodeCommand(command.toByteArray())), partition.count());
        return owner == partition.number() ? Optional.empty() : Optional.of(owner);
    }

    /** Returns the machine with its event type, if it wraps the given definition. */
    @SuppressWarnings("unchecked") // equal definitions have the same types
    public static <C, E, R> Optional<EventSourcedMachine<?, C, E, R>> of(
            StateMachine<?, ?, ?> machine, EventSourced<?, C, E, R> definition) {
        return machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                        && sourced.definition.equals(definition)
                ? Optional.of((EventSourcedMachine<?, C, E, R>) sourced)
                : Optional.empty();
    }

    /** Like {@link #of}, but throws {@link IllegalArgumentException} instead of returning empty. */
    public static <C, E, R> EventSourcedMachine<?, C, E, R> require(
            String group, StateMachine<?, C, R> machine, EventSourced<?, C, E, R> wanted) {
        String other = " has another state machine: pass the same instance as to Group.of";
        return of(machine, wanted)
                .orElseThrow(() -> new IllegalArgumentException("the group " + group + other));
    }

    public EventSourced<S, C, E, R> definition() {
        return definition;
    }

    public MachineHooks<C> hooks() {
        return hooks;
    }

    public EventCodec<E> events() {
        return events;
    }

    /** An event, a message or a reply cannot be encoded, or is not read back as the same value. */
    public static final class EncodingFailure extends IllegalArgumentException {
        public EncodingFailure(String message, Throwable cause) {
            super(FailureText.ERROR + message, cause);
        }
    }

    /**
     * Runs once, on the leader. Applies the decoded events, as every other replica does. Anything
     * that this method throws rejects the command.
     */
    public EncodedDecision<S> decide(S state, Context context, C command, MutationGuard guard) {
        if (partition.count() > 1) partition.requireOwn(key(command));
        Decision<E, R> decision =
                guard.call(
                        "decide", state, command, () -> definition.decide(state, context, command));
        requireNonNull(decision, "decide returned null");
        Function<S, Payload> reply =
                after -> encodeReply(reply(decision, after, command, guard), context);
        return decided(state, decision, reply, () -> Optional.of(key(command)), guard);
    }

    private R reply(Decision<E, R> decision, S after, C command, MutationGuard guard) {
        if (decision.reply() != null) return decision.reply();
        return guard.call("the reply function", after, command, () -> decision.replyFrom(after));
    }

    @Override
    public R query(S state, Context context, C query) {
        if (partition.count() > 1) hooks.keyOfQuery(query).ifPresent(partition::requireOwn);
        return definition.query(state, context, query);
    }

    /**
     * Throws unless the key of the query belongs to this partition. A query that this release
     * cannot decode passes, because the replica that runs it says why.
     */
    public void requireOwn(Payload query) {
        if (partition.count() == 1) return;
        C decoded;
        try {
            decoded = codec.decodeCommand(query.toByteArray());
        } catch (RuntimeException e) {
            return;
        }
        partition.requireOwn(key(decoded));
    }

    /** Throws {@link IllegalArgumentException} unless the group has that many partitions. */
    public void requirePartitions(int count) {
        partition.requireCount(count);
    }

    /** Like {@link #decide}, for a timer. Whatever this method throws postpones the timer. */
    public EncodedDecision<S> onTimer(S state, Context context, String key, MutationGuard guard) {
        Decision<E, R> decision =
                guard.call("onTimer", state, key, () -> definition.onTimer(state, context, key));
        requireNonNull(decision, "onTimer returned null");
        return decided(
                state, decision, after -> Payload.EMPTY, () -> hooks.ownerOfTimer(key), guard);
    }

    /** A new guard for the calls of this state machine. */
    public MutationGuard guard(boolean sampling) {
        return new MutationGuard(
                sampling, snapshots instanceof JsonSnapshots<S> json && json.state().isOfFields());
    }

    /** Whether the state machine overrides {@link EventSourced#onTimer}. */
    public boolean hasTimers() {
        if (!hooks.mayHaveTimers()) return false;
        try {
            return !definition
                    .getClass()
                    .getMethod("onTimer", Object.class, Context.class, String.class)
                    .getDeclaringClass()
                    .equals(EventSourced.class);
        } catch (NoSuchMethodException e) {
            throw new LinkageError("every event-sourced state machine has the method onTimer", e);
        }
    }

    private EncodedDecision<S> decided(
            S state,
            Decision<E, R> decision,
            Function<S, Payload> reply,
            Supplier<Optional<String>> sender,
            MutationGuard guard) {
        List<Payload> encoded = new ArrayList<>(decision.events().size());
        List<E> decoded = new ArrayList<>(decision.events().size());
        S after = state;
        for (E event : decision.events()) {
            Payload bytes = encode(event);
            E read = readBack(event, bytes);
            S before = after;
            after = guard.call("apply", before, read, () -> definition.apply(before, read));
            requireNonNull(after, "apply returned null");
            encoded.add(bytes);
            decoded.add(read);
        }
        return new EncodedDecision<>(
                encoded,
                reply.apply(after),
                Optional.empty(),
                after,
                decoded,
                effects(decision, sender));
    }

    @SuppressWarnings("unchecked") // receiver has checked the type
    private EntryEffects effects(Decision<E, R> decision, Supplier<Optional<String>> sender) {
        if (decision.effects().deletesEntity()) {
            throw new EncodingFailure("only the decision of an entity can delete it", null);
        }
        EntryEffects effects = DecisionEffects.of(decision);
        if (decision.effects().messages().isEmpty()) return effects;
        List<Sent> sent = new ArrayList<>();
        for (Object each : decision.effects().messages()) {
            int receiver = receiver(each);
            try {
                byte[] encoded = codec.encodeCommand((C) each);
                Payload message = Payload.wrap(hooks.addressed((C) each, encoded));
                sent.add(Sent.to(receiver, message).withPair(pair(sender.get(), (C) each)));
            } catch (Throwable e) {
                throw failure("the command " + each.getClass().getName() + " cannot be sent", e);
            }
        }
        return effects.sending(sent);
    }

    private long pair(Optional<String> sender, C message) {
        return sender.isEmpty() ? Sent.NO_PAIR : Partition.pair(sender.get(), key(message));
    }

    /** The {@link Sent#pair} of a handler's command for that event. May throw anything. */
    public long pairOfHandler(Payload published, Payload command) {
        return pair(hooks.ownerOfEvent(published), codec.decodeCommand(command.toByteArray()));
    }

    /** The partition of a message. {@link io.ringfence.api.Effects#send} accepts any value. */
    @SuppressWarnings("unchecked") // a value of another type fails in the key function
    public int receiver(Object message) {
        if (!isPartitioned(this)) throw new EncodingFailure(NOT_PARTITIONED + PUBLISH, null);
        try {
            return Partition.of(key((C) message), partition.count());
        } catch (ClassCastException e) {
            String what = "the state machine sends a " + message.getClass().getName();
            throw new EncodingFailure(what + ", which is not one of its commands" + PUBLISH, e);
        } catch (IllegalArgumentException e) {
            throw hooks.unsendable(e);
        }
    }

    private Payload encode(E event) {
        try {
            return Payload.wrap(requireNonNull(events.encode(event), "encode returned null"));
        } catch (Throwable e) {
            throw failure(name(event) + " cannot be encoded", e);
        }
    }

    private E readBack(E event, Payload bytes) {
        E read;
        Optional<String> difference;
        try {
            read = requireNonNull(events.decode(bytes.toByteArray()), "decode returned null");
            difference = Difference.between(event, read);
        } catch (Throwable e) {
            throw failure(name(event) + " cannot be read back", e);
        }
        if (difference.isEmpty()) return read;
        throw new EncodingFailure(
                name(event) + " is read back as another value: " + difference.get(), null);
    }

    private Payload encodeReply(R reply, Context context) {
        try {
            byte[] bytes = replies.encodeReply(reply, context.version());
            requireNonNull(bytes, "encodeReply returned null");
            // Some codecs write a null that they cannot read. Others support it.
            if (reply == null) codec.decodeReply(bytes.clone());
            return Payload.wrap(bytes);
        } catch (Throwable e) {
            throw failure(
                    reply == null
                            ? "the reply is null, which the codec does not support"
                            : "the reply cannot be encoded",
                    e);
        }
    }

    private static String name(Object event) {
        return "the event " + event.getClass().getName();
    }

    public static EncodingFailure failure(String what, Throwable cause) {
        return new EncodingFailure(what + " (" + FailureText.withClass(cause) + ")", cause);
    }

    /** See {@link MachineHooks#published}. */
    public Payload published(Payload event) {
        return hooks.published(event);
    }

    public S fold(S state, List<E> events) {
        S folded = state;
        for (E event : events) folded = definition.apply(folded, event);
        return folded;
    }

    /**
     * @throws RuntimeException if this release cannot decode one of the events
     */
    public List<E> decode(List<Payload> encoded) {
        List<E> decoded = new ArrayList<>();
        for (Payload event : encoded) decoded.add(events.decode(event.toByteArray()));
        return decoded;
    }

    @Override
    public S empty() {
        return definition.empty();
    }

    @Override
    public int version() {
        return definition.version();
    }

    @Override
    public Set<String> retired() {
        return definition.retired();
    }

    @Override
    public Applied<S, R> apply(S state, Context context, C command) {
        Decision<E, R> decision = definition.decide(state, context, command);
        S after = fold(state, decision.events());
        return new Applied<>(after, decision.replyFrom(after));
    }

    @Override
    public boolean mayGrow(C command) {
        return definition.mayGrow(command);
    }

    @Override
    public R query(S state, C query) {
        return definition.query(state, new Context(EntryId.ZERO, 0, version(), 0, Map.of()), query);
    }

    @Override
    public Optional<R> change(S before, Context context, C command, Applied<S, R> applied) {
        List<E> events = definition.decide(before, context, command).events();
        return events.isEmpty()
                ? Optional.empty()
                : definition.change(before, context, events, applied.state());
    }

    @Override
    public Function<R, Optional<R>> watched(C query) {
        return definition.watched(query);
    }

    @Override
    public Codec<C, R> codec() {
        return codec;
    }

    @Override
    public SnapshotCodec<S> snapshots() {
        return snapshots;
    }

    /** Group definitions are equal if the wrapped state machines are equal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof EventSourcedMachine<?, ?, ?, ?> that
                && definition.equals(that.definition);
    }

    @Override
    public int hashCode() {
        return definition.hashCode();
    }

    @Override
    public String toString() {
        return definition.toString();
    }
}
