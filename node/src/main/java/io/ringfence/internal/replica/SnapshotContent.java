package io.ringfence.internal.replica;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.persistence.snapshot.SnapshotRecords;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.session.Sessions;

/**
 * The replicated state at one entry, with the codec that writes it. Its parts are immutable, so
 * entries that are applied later do not change them.
 *
 * @param version the active state machine version at that entry
 */
record SnapshotContent<S>(
        S state, Sessions sessions, PendingEffects effects, SnapshotCodec<S> codec, int version) {
    SnapshotRecords records() {
        return new SnapshotRecords(sessions, effects, codec.encode(state, version));
    }
}
