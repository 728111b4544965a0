package io.ringfence.internal.replica.core;

import io.ringfence.api.Context;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.MachineOfKinds;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.values.MutationGuard;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.internal.replica.context.DeclaredGrowth;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.MachineErrors;
import io.ringfence.internal.replica.context.TypeLimits;
import io.ringfence.internal.replica.metrics.ReplicaMetrics;
import io.ringfence.internal.replica.state.ReadAhead;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.DeferredRequests;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.session.FeedRules;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs an event-sourced state machine's command handler on the leader's thread. Anything that it
 * throws rejects the command, even a JVM error: the state is immutable, and no replica repeats the
 * decision. Only {@link StateUnavailable} passes through, and stops the leader.
 *
 * @param sizes has the active data format too
 * @param stepsMillis the sum of all clock steps before the entries that it decides
 * @param origin drawn by each leader, so even a copy of all disks gives its new events other keys
 * @param types what the other nodes can read
 */
public record EventDecider<S, C>(
        EventSourcedMachine<S, C, ?, ?> machine,
        SizeLimits sizes,
        ReplicaMetrics metrics,
        GroupContext shared,
        long stepsMillis,
        long origin,
        TypeLimits types,
        ReadAhead<C> reads,
        FeedDemand demand)
        implements Decider<S> {
    private static final SecureRandom ORIGINS = new SecureRandom();

    /** A batch of reads includes the timers that are due within this time. */
    private static final long TIMERS_AHEAD_MILLIS = 100;

    EventDecider(
            EventSourcedMachine<S, C, ?, ?> machine,
            SizeLimits sizes,
            ReplicaMetrics metrics,
            GroupContext shared,
            long stepsMillis) {
        this(
                machine,
                sizes,
                metrics,
                shared,
                stepsMillis,
                ORIGINS.nextLong() | 1,
                shared.types().limits(TypeReaders.NONE),
                shared.storage().readAhead(machine),
                FeedDemand.NONE);
    }

    /** Loads what the leader waits for, if anything. Another thread then calls {@code onLoaded}. */
    public static void readAhead(LeaderState leader, Runnable onLoaded) {
        Replication r = leader.replication().orElse(null);
        if (r == null
                || !(r.ahead().orElse(null) instanceof DecidingState<?> ahead)
                || !(ahead.machine() instanceof EventDecider<?, ?> decider)) return;
        long soonMillis = LeaderRules.timeMillis(leader) + TIMERS_AHEAD_MILLIS;
        int due = ahead.nextTimerMillis() <= soonMillis ? 1 : 0;
        if (!decider.reads.needsBatch(r.deferred().all().size() + due)) return;
        decider.reads.load(
                ahead.state(),
                Stream.of(
                                decider.shared.storage().timers(ahead.state()).timers(),
                                ahead.effects().timers())
                        .map(all -> all.stream().takeWhile(t -> t.atMillis() <= soonMillis))
                        .reduce(Stream.empty(), Stream::concat),
                r.deferred().all().values().stream().map(DeferredRequests.Request::command),
                onLoaded);
    }

    @Override
    public boolean isLoaded(S state, Payload command) {
        return reads.isLoaded(state, command);
    }

    @Override
    public boolean isLoaded(S state, ScheduledTimer timer) {
        return reads.isLoaded(state, timer);
    }

    @Override
    public boolean hasTimersByKey() {
        return reads.hasTimersByKey();
    }

    @Override
    public List<ScheduledTimer> timersOf(S state, Payload command, PendingEffects heap) {
        return reads.timersOf(state, command, heap);
    }

    @Override
    public Optional<String> keyOfWaiting(Payload command) {
        return reads.keyOf(command);
    }

    @Override
    public TimerWindow storedTimers(S state) {
        return shared.storage().timers(state);
    }

    @Override
    public Optional<S> withMoreTimers(S state) {
        return reads.withMoreTimers(state);
    }

    @Override
    public EncodedDecision<S> postponed(S state, ScheduledTimer later) {
        return shared.storage().postponed(state, later);
    }

    @Override
    public S purged(S state, long steadyMillis) {
        return shared.storage().purged(state, steadyMillis, sizes.format());
    }

    @Override
    public EncodedDecision<S> decide(S state, Entry command, int version) {
        Payload payload = ((Content.Command) command.content()).payload();

        C decoded = reads.take(payload).orElse(null);
        try {
            if (decoded == null) decoded = machine.codec().decodeCommand(payload.toByteArray());
        } catch (Throwable e) {
            Optional<String> early =
                    MachineFormats.isJson(machine.codec())
                            ? types.ofUndecodable(e)
                            : Optional.empty();
            if (early.isPresent()) return EncodedDecision.awaitingUpgrade(early.get(), state);
            errors().logIfUnexpected("decoding a command", e);
            return EncodedDecision.refused(ExceptionText.unreadable(e), state);
        }
        EncodedDecision<S> decision = limited(state, decide(state, decoded, command, version));
        boolean explained =
                shared.settings().groups().inspector()
                        || shared.effects().explainsDecisions()
                        || !demand.histories().isEmpty();
        boolean named = explained && decoded != null;
        return named ? decision.withCommandType(nameOf(decoded, decision)) : decision;
    }

    /**
     * The check of types in a rollout, and a history, need each whole state (ADR 0074). Only a feed
     * knows which kinds have a history.
     */
    private S logging(S state) {
        boolean allowed =
                Feature.SPLICES.isActive(sizes.format())
                        && types.readers().shapes().isEmpty()
                        && (demand.isActive() || !shared.effects().explainsDecisions());
        return shared.storage().logging(state, allowed, demand);
    }

    private EncodedDecision<S> limited(S before, EncodedDecision<S> decided) {
        return machine.hooks().limited(before, decided, sizes, errors());
    }

    private String nameOf(C command, EncodedDecision<S> decision) {
        String type = ValueText.typeOf(command);
        if (!decision.events().isEmpty()) return type;
        try {
            return machine.hooks().nameWithoutEvents(type, command, decision.refusal().isPresent());
        } catch (Throwable e) {
            // The decision has failed in the same way, and reports it.
            return type;
        }
    }

    private EncodedDecision<S> decide(S state, C command, Entry entry, int version) {
        Context context = context(entry.id(), entry.stampMillis(), version, entry.metadata());
        long begun = metrics.deciding();
        try {
            return shared.traces()
                    .decide(
                            entry.metadata(),
                            command,
                            () ->
                                    machine.decide(
                                            logging(state),
                                            context,
                                            command,
                                            shared.decisions().guard()));
        } catch (StateUnavailable e) {
            throw e;
        } catch (AwaitsUpgrade e) {
            shared.types().refused(e);
            return EncodedDecision.awaitingUpgrade(types.of(e), state);
        } catch (EventSourcedMachine.EncodingFailure e) {
            errors().log("encoding a decision", e);
            return EncodedDecision.refused(FailureText.of(e), state);
        } catch (MutationGuard.Mutation e) {
            errors().log("deciding on a command", e);
            return EncodedDecision.refused(FailureText.of(e), state);
        } catch (Throwable e) {
            errors().logIfUnexpected("deciding on a command", e);
            return EncodedDecision.refused(FailureText.of(e), state);
        } finally {
            metrics.decided(begun);
        }
    }

    @Override
    public EncodedDecision<S> onTimer(
            S state, String key, EntryId id, long stampMillis, int version) {
        long begun = metrics.deciding();
        try {
            return limited(
                    state,
                    machine.onTimer(
                            logging(state),
                            context(id, stampMillis, version, Metadata.NONE),
                            key,
                            shared.decisions().guard()));
        } catch (StateUnavailable e) {
            throw e;
        } catch (AwaitsUpgrade e) {
            shared.types().refused(e);
            // A rollback may last for days, so its timers get the growing pauses of a failure.
            return e.unknown().isPresent()
                    ? EncodedDecision.refused(types.of(e), state)
                    : EncodedDecision.awaitingUpgrade(types.of(e), state);
        } catch (Throwable e) {
            errors().log("deciding on a timer", e);
            return EncodedDecision.refused(FailureText.of(e), state);
        } finally {
            metrics.decided(begun);
        }
    }

    @Override
    public Growth declaredGrowth(Payload command) {
        return DeclaredGrowth.of(machine, command, errors());
    }

    @Override
    public Optional<Integer> otherPartition(Payload command) {
        try {
            return machine.otherPartition(command);
        } catch (Throwable e) {
            // The decision fails in the same way, and rejects the command with that error.
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> keyOf(Payload command) {
        byte[] bytes = command.toByteArray();
        try {
            Optional<String> named = machine.hooks().addressee(bytes);
            if (named.isPresent()) return named;
            return Optional.of(machine.key(machine.codec().decodeCommand(bytes)));
        } catch (Throwable e) {
            // The decision fails in the same way, and reports it.
            return Optional.empty();
        }
    }

    @Override
    public long pairOfHandler(Payload published, Payload command) {
        try {
            return machine.pairOfHandler(published, command);
        } catch (Throwable e) {
            // The decision fails in the same way, and reports it.
            return Sent.NO_PAIR;
        }
    }

    /** Finding the key has decoded the command. Its receiver takes no larger message. */
    @Override
    public Payload addressed(Payload command) {
        byte[] bytes = command.toByteArray();
        C decoded = machine.codec().decodeCommand(bytes);
        Payload message = Payload.wrap(machine.hooks().addressed(decoded, bytes));
        return message.size() <= sizes.commandBytes() ? message : command;
    }

    @Override
    public Growth growth(S before, S after) {
        return shared.storage().growth(before, after);
    }

    @Override
    public int changeBytes(S before, S after) {
        return shared.storage().changeBytes(before, after);
    }

    private Context context(EntryId id, long stampMillis, int version, Metadata metadata) {
        return new Context(id, stampMillis, version, stampMillis - stepsMillis, metadata.values());
    }

    @Override
    public EventDecider<S, C> afterSteps(long sumMillis) {
        return new EventDecider<>(
                machine, sizes, metrics, shared, sumMillis, origin, types, reads, demand);
    }

    @Override
    public EventDecider<S, C> inFormat(int format) {
        return new EventDecider<>(
                machine,
                sizes.inFormat(format),
                metrics,
                shared,
                stepsMillis,
                origin,
                types,
                reads,
                demand);
    }

    @Override
    public boolean takesLarge(Payload command) {
        return machine.codec() instanceof MachineOfKinds.Commands<?, ?> kinds
                && kinds.isLargeRepair(command);
    }

    @Override
    public EventDecider<S, C> readBy(TypeReaders readers) {
        if (readers.equals(types.readers())) return this;
        return new EventDecider<>(
                machine.readBy(readers),
                sizes,
                metrics,
                shared,
                stepsMillis,
                origin,
                shared.types().limits(readers),
                reads,
                demand);
    }

    @Override
    public Optional<String> unreadable(EncodedDecision<S> decision) {
        if (types.readers().shapes().isEmpty()) return Optional.empty();
        try {
            return types.of(decision, machine);
        } catch (Throwable e) {
            errors().log("checking the types of a decision", e);
            return Optional.of(
                    "its types cannot be checked ("
                            + FailureText.withClass(e)
                            + "): "
                            + types.readers().remedy());
        }
    }

    @Override
    public void fired(ScheduledTimer timer, long stampMillis, Optional<String> failure) {
        if (failure.isEmpty()) {
            shared.effects().metrics().fired(stampMillis - timer.atMillis());
            return;
        }
        shared.effects().metrics().postponed();
        errors().logPostponed(timer.key(), failure.get());
    }

    @Override
    public EffectsLimits limits() {
        return shared.effects().limits();
    }

    private MachineErrors errors() {
        return shared.errors();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a change gives another demand
    public EventDecider<S, C> feeding(Feed feed) {
        if (!shared.storage().hasFeed()) return this;
        FeedDemand now = demand.of(shared.effects().declared(), feed);
        if (now == demand) return this;
        return new EventDecider<>(
                machine, sizes, metrics, shared, stepsMillis, origin, types, reads, now);
    }

    @Override
    public Optional<FeedRules.Source> sourceOf(Content.Decided content, List<?> decoded) {
        return shared.storage().sourceOf(content, decoded);
    }

    @Override
    public List<String> absentNames(List<?> decoded) {
        try {
            return shared.types().absentFrom(decoded);
        } catch (Throwable e) {
            errors().log("searching an event for retired names", e);
            return List.of();
        }
    }

    @Override
    public Payload published(Payload event) {
        return machine.published(event);
    }

    @Override
    public long timerBytesOfPartitions() {
        return shared.effects().timerBytesOfPartitions();
    }
}
