package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.List;
import java.util.Optional;

/** Decides on commands. It need not be deterministic, because no replica repeats a decision. */
public interface Decider<S> {
    /**
     * @param command an entry that was never appended; its content is a {@link Content.Command}
     */
    EncodedDecision<S> decide(S state, Entry command, int version);

    /** See {@link SpeculativeState#readBy}. */
    default Decider<S> readBy(TypeReaders readers) {
        return this;
    }

    /** Why a reader could not read the events, the messages or the reply. Never throws. */
    default Optional<String> unreadable(EncodedDecision<S> decision) {
        return Optional.empty();
    }

    /** The decider for the entries that follow clock steps with that sum. */
    default Decider<S> afterSteps(long stepsMillis) {
        return this;
    }

    /** The decider for the entries that follow the activation of that data format. */
    default Decider<S> inFormat(int format) {
        return this;
    }

    /** Whether the command may exceed the size limit of commands. Never throws. */
    default boolean takesLarge(Payload command) {
        return false;
    }

    /** Decides on a due timer. A rejection postpones the timer. The reply is dropped. */
    default EncodedDecision<S> onTimer(
            S state, String key, EntryId id, long stampMillis, int version) {
        return EncodedDecision.refused("the state machine has no timers", state);
    }

    /** Whether deciding on the command needs no disk. It is deferred until then. */
    default boolean isLoaded(S state, Payload command) {
        return true;
    }

    /** Whether deciding on the timer needs no disk. It does not fire until then. */
    default boolean isLoaded(S state, ScheduledTimer timer) {
        return true;
    }

    /**
     * Whether each decision and each timer sees only the state of one key. Timers then keep their
     * order only within a key, and a command waits only for {@link #timersOf} its key.
     */
    default boolean hasTimersByKey() {
        return false;
    }

    /** The timers of a loaded command's key, in any order. Those in the heap are included. */
    default List<ScheduledTimer> timersOf(S state, Payload command, PendingEffects heap) {
        return List.of();
    }

    /**
     * The timers that are part of the state. None has the key of a timer in {@link PendingEffects}.
     * The decision of {@link #onTimer} removes its timer, and stores others for a millisecond later
     * at the earliest.
     */
    default TimerWindow storedTimers(S state) {
        return TimerWindow.NONE;
    }

    /**
     * The same state with a later horizon. Empty until the disk was read. The state may have
     * changed since the read started.
     */
    default Optional<S> withMoreTimers(S state) {
        return Optional.empty();
    }

    /**
     * Replaces the stored timer of the same key with that later one. Throws only if a read from
     * disk fails.
     */
    default EncodedDecision<S> postponed(S state, ScheduledTimer later) {
        throw new IllegalStateException("the state machine stores no timers");
    }

    /** What the state is after a purge, as on the replicas. */
    default S purged(S state, long steadyMillis) {
        return state;
    }

    /** What the state machine says about the command, if anything. Never throws. */
    default Growth declaredGrowth(Payload command) {
        return Growth.UNKNOWN;
    }

    /** The partition of the command's key, unless that is this one. Never throws. */
    default Optional<Integer> otherPartition(Payload command) {
        return Optional.empty();
    }

    /**
     * The key whose messages keep their order, equal on all leaders. Without one, a message that
     * awaits an upgrade waits at its sender. Never throws.
     */
    default Optional<String> keyOf(Payload command) {
        return Optional.empty();
    }

    /** Like {@link #keyOf}, but cheap to repeat while the command is deferred. */
    default Optional<String> keyOfWaiting(Payload command) {
        return keyOf(command);
    }

    /** The {@link Sent#pair} of a handler's command for that event. Never throws. */
    default long pairOfHandler(Payload published, Payload command) {
        return Sent.NO_PAIR;
    }

    /** A handler's command, whose key is known, as a message. Never throws. */
    default Payload addressed(Payload command) {
        return command;
    }

    /** Compares the sizes of two states. Throws only if a read from disk fails. */
    default Growth growth(S before, S after) {
        return Growth.UNKNOWN;
    }

    /** See {@link Content.Decided#changeBytes}. Never throws. */
    default int changeBytes(S before, S after) {
        return 0;
    }

    /** For logs and metrics: a timer has fired, or was postponed for that reason. */
    default void fired(ScheduledTimer timer, long stampMillis, Optional<String> failure) {}

    /** The current limits, which may differ between leaders. */
    default EffectsLimits limits() {
        return EffectsLimits.NONE;
    }

    /** What an outbox holds of an event. Equal on all replicas. */
    default Payload published(Payload event) {
        return event;
    }

    /** What the timers take in the fullest partition of this group that the node has. */
    default long timerBytesOfPartitions() {
        return 0;
    }

    /** What this decider logs for the feed. */
    default FeedDemand demand() {
        return FeedDemand.NONE;
    }

    /**
     * The decider for that feed, and for what its node declares now; this one if they are
     * unchanged.
     */
    default Decider<S> feeding(Feed feed) {
        return this;
    }

    /** Empty unless an entity has made that decision. Never throws. */
    default Optional<FeedRules.Source> sourceOf(Content.Decided content, List<?> decoded) {
        return Optional.empty();
    }

    /** The retired names of the leader's release that none of those events contains, in order. */
    default List<String> absentNames(List<?> decoded) {
        return List.of();
    }

    /** For the keys of the events that this leader publishes: random, and never 0. */
    default long origin() {
        return 1;
    }
}
