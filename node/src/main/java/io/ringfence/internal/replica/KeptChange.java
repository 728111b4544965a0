package io.ringfence.internal.replica;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.protocol.EntryId;

/** One change of a {@link ChangeHistory}, decoded by the first watch to read it. Thread-safe. */
final class KeptChange<R> {
    private final EntryId at;
    private final int bytes;
    private Codec<?, R> codec;
    private byte[] encoded;
    private volatile Change<R> change;

    KeptChange(EntryId at, byte[] encoded, Codec<?, R> codec) {
        this.at = at;
        this.bytes = encoded.length;
        this.encoded = encoded;
        this.codec = codec;
    }

    KeptChange(Change<R> change, int bytes) {
        this.at = change.at();
        this.bytes = bytes;
        this.change = change;
    }

    /** The encoded size. */
    int bytes() {
        return bytes;
    }

    Change<R> change() {
        Change<R> known = change;
        return known == null ? decoded() : known;
    }

    private synchronized Change<R> decoded() {
        if (change == null) {
            change = new Change<>(at, codec.decodeReply(encoded));
            encoded = null;
        }
        return change;
    }
}
