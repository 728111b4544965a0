package io.ringfence.internal.replica;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.persistence.snapshot.SnapshotRecords;
import io.ringfence.protocol.session.Sessions;

/**
 * The state and the sessions at one entry, with the codec that writes them. Both are values, so
 * entries that are applied later do not change them.
 *
 * @param version the active state machine version at that entry
 */
record SnapshotContent<S>(S state, Sessions sessions, SnapshotCodec<S> codec, int version) {
    SnapshotRecords records() {
        return new SnapshotRecords(sessions, codec.encode(state, version));
    }
}
