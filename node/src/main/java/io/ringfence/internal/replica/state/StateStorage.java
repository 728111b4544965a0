package io.ringfence.internal.replica.state;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.session.FeedRules;
import io.ringfence.protocol.internal.session.Sessions;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Where one replica keeps its state: in the heap, or in files. The defaults are those of a storage
 * without files. Thread-safe; an actor may call the methods that do not say that they block.
 */
public interface StateStorage {
    /** The content of a snapshot. */
    record Image<S>(S state, Sessions sessions, PendingEffects effects) {}

    <S> S empty(StateMachine<S, ?, ?> machine);

    /** Blocks, and fails like {@code SnapshotReader.readAll}. */
    <S> Image<S> restore(ChunkStore chunks, ChunkedSnapshot snapshot, SnapshotCodec<S> codec);

    /** The state's records in its snapshot. May block. */
    default <S> Iterator<byte[]> encode(
            S state, SnapshotFeed feed, SnapshotCodec<S> codec, int version, SnapshotWork work) {
        return codec.encode(state, version);
    }

    /** Blocks, and throws unless the snapshot that this replica has written has that content. */
    <S> SnapshotVerifier.Coverage verify(
            SnapshotVerifier written, Image<S> content, SnapshotCodec<S> codec, SnapshotWork work);

    /** Whether {@link #restore} decodes the state, and so may fail for a complete snapshot. */
    boolean decodesSnapshots();

    /** Compares a state with the one that it was derived from. */
    Growth growth(Object before, Object after);

    /** What the heap holds for the decision between those states only until the next snapshot. */
    default int changeBytes(Object before, Object after) {
        return 0;
    }

    /**
     * An equal state on which decisions log what the feed needs, and may log splices or may not.
     */
    default <S> S logging(S state, boolean splices, FeedDemand demand) {
        return state;
    }

    /** Whether outboxes wait in a feed, once the data format allows that (ADR 0092). */
    default boolean hasFeed() {
        return false;
    }

    /** See {@code Decider.sourceOf}. */
    default Optional<FeedRules.Source> sourceOf(Content.Decided content, List<?> decoded) {
        return Optional.empty();
    }

    /** Present if it stands for the state machine's change after those events. */
    default <R> Optional<DeferredChange<R>> deferredChange(List<?> events, Object after) {
        return Optional.empty();
    }

    /** About how much a snapshot of that state would take off the files. */
    default long shrunkBytes(Object state) {
        return 0;
    }

    /** About how much a snapshot with that feed would take off the files. */
    default long droppedBytes(Feed feed) {
        return 0;
    }

    /** A new instance for one actor. */
    default <C> ReadAhead<C> readAhead(StateMachine<?, C, ?> machine) {
        return new ReadAhead<>() {};
    }

    /** After a fallback to an older snapshot, a leader's state may need a file that is gone. */
    default boolean isReadable(Object state) {
        return true;
    }

    /** The state after a purge at that steady time, in that data format. */
    default <S> S purged(S state, long steadyMillis, int format) {
        return state;
    }

    /** The state after its conversion from an old data format. */
    default <S> S merged(S state) {
        return state;
    }

    /** The first of the timers that are part of the state (ADR 0085). */
    default TimerWindow timers(Object state) {
        return TimerWindow.NONE;
    }

    default long timerCount(Object state) {
        return 0;
    }

    /** See {@code Decider.postponed}. */
    default <S> EncodedDecision<S> postponed(S state, ScheduledTimer later) {
        throw new IllegalStateException("the state has no timers");
    }

    /** Whether other threads read the applied state, also without the inspector. */
    default boolean isScanned() {
        return false;
    }

    default Optional<SnapshotSegments> segments() {
        return Optional.empty();
    }

    /** Present if the storage's work would occupy Akka's threads for too long. */
    default Optional<Executor> threads() {
        return Optional.empty();
    }

    /** Present if the storage has files, which take as much space as a snapshot. */
    default Optional<Path> directory() {
        return Optional.empty();
    }

    /**
     * Called whenever the replica's actor starts.
     *
     * @param chunks may block
     * @param external whether the database is on another disk than the files
     */
    default void attach(Supplier<ChunkStore> chunks, boolean external, Consumer<Local> rules) {}

    /**
     * Called with {@link #attach}.
     *
     * @param nodeGroups how many groups the node runs
     */
    default void join(ReplicaId self, SnapshotPeers peers, IntSupplier nodeGroups) {}

    /** Whether the group is too small to rebuild this replica. */
    default void fewVoters(boolean are) {}

    /** Called with the newest snapshot that the journal names. */
    default void follow(Optional<ChunkedSnapshot> snapshot) {}

    /** The replica has stopped for good. */
    default void close() {}
}
