package io.ringfence.internal.replica.core;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.state.SnapshotFeed;
import io.ringfence.internal.replica.state.SnapshotVerifier;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.session.Sessions;

/**
 * The replicated state at one entry, with the codec that writes it. Its parts are immutable, so
 * entries that are applied later do not change them.
 *
 * @param version the active state machine version at that entry
 * @param types those that the snapshot may contain
 * @param beforeUse runs on the snapshot's thread, before the snapshot can replace the replica's
 *     files
 */
record SnapshotContent<S>(
        S state,
        Sessions sessions,
        PendingEffects effects,
        SnapshotFeed feed,
        SnapshotCodec<S> codec,
        int version,
        GroupTypes types,
        StateStorage storage,
        Runnable beforeUse) {
    SnapshotVerifier.Coverage verify(SnapshotVerifier written, SnapshotWork work) {
        SnapshotVerifier.Coverage coverage =
                storage.verify(
                        written, new StateStorage.Image<>(state, sessions, effects), codec, work);
        beforeUse.run();
        return coverage;
    }

    /** May block. */
    SnapshotRecords records(SnapshotWork work) {
        types.requireReadable(codec, state);
        return new SnapshotRecords(
                sessions, effects, storage.encode(state, feed, codec, version, work));
    }
}
