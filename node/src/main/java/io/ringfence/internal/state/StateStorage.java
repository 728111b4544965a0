package io.ringfence.internal.state;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.log.Growth;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.session.Sessions;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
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

    /** Blocks, and throws unless the snapshot that this replica has written has that content. */
    <S> SnapshotVerifier.Coverage verify(
            SnapshotVerifier written, Image<S> content, SnapshotCodec<S> codec);

    /** Whether {@link #restore} decodes the state, and so may fail for a complete snapshot. */
    boolean decodesSnapshots();

    /** Compares a state with the one that it was derived from. */
    Growth growth(Object before, Object after);

    /** A new instance for one actor. */
    default <C> ReadAhead<C> readAhead(StateMachine<?, C, ?> machine) {
        return new ReadAhead<>() {};
    }

    /** After a fallback to an older snapshot, a leader's state may need a file that is gone. */
    default boolean isReadable(Object state) {
        return true;
    }

    /** Whether other threads read the applied state, also without the inspector. */
    default boolean isScanned() {
        return false;
    }

    /** Present if the storage has files, which take as much space as a snapshot. */
    default Optional<Path> directory() {
        return Optional.empty();
    }

    /** Called whenever the replica's actor starts. The supplier may block. */
    default void attach(Supplier<ChunkStore> chunks, Consumer<Local> rules) {}

    /** Called with the newest snapshot that the journal names. */
    default void follow(Optional<ChunkedSnapshot> snapshot) {}

    /** The replica has stopped for good. */
    default void close() {}
}
