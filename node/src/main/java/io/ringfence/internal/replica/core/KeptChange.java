package io.ringfence.internal.replica.core;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.protocol.EntryId;
import java.lang.ref.WeakReference;

/**
 * One change of a {@link ChangeHistory}. Only its bytes count towards the limit, so watches share
 * the decoded change only until the next garbage collection. Thread-safe.
 */
final class KeptChange<R> {
    private final EntryId at;
    private final byte[] encoded;
    private final Codec<?, R> codec;
    private volatile WeakReference<R> decoded;

    KeptChange(EntryId at, byte[] encoded, Codec<?, R> codec) {
        this.at = at;
        this.encoded = encoded;
        this.codec = codec;
    }

    Change<R> change() {
        WeakReference<R> known = decoded;
        R what = known == null ? null : known.get();
        if (what == null) {
            what = codec.decodeReply(encoded);
            decoded = new WeakReference<>(what);
        }
        return new Change<>(at, what);
    }
}
