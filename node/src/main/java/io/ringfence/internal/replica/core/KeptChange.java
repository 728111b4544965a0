package io.ringfence.internal.replica.core;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.internal.replica.state.DeferredChange;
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

    /** Null unless the bytes are only the head of the change. */
    private final DeferredChange<R> deferred;

    private boolean loading;

    KeptChange(EntryId at, byte[] encoded, DeferredChange<R> deferred, Codec<?, R> codec) {
        this.deferred = deferred;
        this.at = at;
        this.encoded = encoded;
        this.codec = codec;
    }

    EntryId at() {
        return at;
    }

    /** Null unless {@link #change} is only the head of the change. */
    DeferredChange<R> deferred() {
        return deferred;
    }

    /** True only for the first caller. */
    synchronized boolean startLoading() {
        boolean first = !loading;
        loading = true;
        return first;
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
