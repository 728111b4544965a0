package io.ringfence.internal.replica.state;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.session.Sessions;

/** Keeps the whole state in the heap, as the state machine's own objects. */
public final class HeapStorage implements StateStorage {
    @Override
    public <S> S empty(StateMachine<S, ?, ?> machine) {
        return machine.empty();
    }

    @Override
    public <S> Image<S> restore(ChunkStore chunks, ChunkedSnapshot id, SnapshotCodec<S> codec) {
        return SnapshotReader.readAll(chunks, id, records -> decode(records, codec));
    }

    private static <S> Image<S> decode(SnapshotReader records, SnapshotCodec<S> codec) {
        Sessions open = records.sessions();
        return new Image<>(codec.decode(records), open, records.effects());
    }

    @Override
    public <S> SnapshotVerifier.Coverage verify(
            SnapshotVerifier written, Image<S> content, SnapshotCodec<S> codec, SnapshotWork work) {
        return written.verify(content, codec);
    }

    @Override
    public boolean decodesSnapshots() {
        return true;
    }

    @Override
    public Growth growth(Object before, Object after) {
        return StateComparison.of(before, after);
    }
}
