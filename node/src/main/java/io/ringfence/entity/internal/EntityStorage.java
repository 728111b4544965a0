package io.ringfence.entity.internal;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entity.internal.store.EntityFiles;
import io.ringfence.entity.internal.store.EntityMap;
import io.ringfence.internal.state.ReadAhead;
import io.ringfence.internal.state.SnapshotVerifier;
import io.ringfence.internal.state.StateStorage;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.protocol.log.Growth;
import io.ringfence.protocol.message.Local;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Keeps the entities of an {@link EntityMachine} in files, where they stay encoded (ADR 0075). */
@SuppressWarnings("unchecked") // each state of that machine is an EntityMap
public record EntityStorage(EntityFiles files) implements StateStorage {
    @Override
    public <S> S empty(StateMachine<S, ?, ?> machine) {
        return (S) EntityMap.over(files, 0);
    }

    @Override
    public <S> Image<S> restore(ChunkStore chunks, ChunkedSnapshot id, SnapshotCodec<S> codec) {
        return (Image<S>) files.repair().restore(id);
    }

    /** The pages are never decoded, so the digest shows that they are those of the state. */
    @Override
    public <S> SnapshotVerifier.Coverage verify(
            SnapshotVerifier written, Image<S> content, SnapshotCodec<S> codec) {
        files.prepare(
                (EntityMap) content.state(),
                written.readers().get(),
                SnapshotVerifier.head(content),
                written.cancelled());
        return SnapshotVerifier.Coverage.WHOLE;
    }

    @Override
    public boolean decodesSnapshots() {
        return false;
    }

    @Override
    public Growth growth(Object before, Object after) {
        long bytes = ((EntityMap) after).growthBytes((EntityMap) before);
        if (bytes != 0) return bytes > 0 ? Growth.GROWS : Growth.SHRINKS;
        return ((EntityMap) after).hasDeleted((EntityMap) before) ? Growth.SHRINKS : Growth.NONE;
    }

    @Override
    public <C> ReadAhead<C> readAhead(StateMachine<?, C, ?> machine) {
        return new EntityReads<>((EventSourcedMachine<?, C, ?, ?>) machine, files);
    }

    @Override
    public boolean isReadable(Object state) {
        return ((EntityMap) state).isReadable();
    }

    @Override
    public boolean isScanned() {
        return true;
    }

    @Override
    public Optional<Path> directory() {
        return Optional.of(files.directory());
    }

    @Override
    public void attach(Supplier<ChunkStore> chunks, Consumer<Local> rules) {
        files.repair().attach(chunks, rules);
    }

    @Override
    public void follow(Optional<ChunkedSnapshot> snapshot) {
        files.follow(snapshot);
    }

    @Override
    public void close() {
        files.close();
    }
}
