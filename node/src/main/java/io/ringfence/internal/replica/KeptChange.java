package io.ringfence.internal.replica;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.protocol.EntryId;

/**
 * One change in a {@link ChangeHistory}. A small one stays encoded until a watch reads it: most are
 * never read, and each object that lives long is work for the garbage collector. Thread-safe.
 */
final class KeptChange<R> {
    /** A larger one mostly shares its bytes with the state, and a copy would double them. */
    static final int ENCODED_BYTES_MAX = 1_024;

    private final long epoch;
    private final long index;
    private final int bytes;
    private final Codec<?, R> codec;
    private byte[] encoded;
    private volatile Change<R> change;

    /**
     * @param codec that encoded it
     */
    KeptChange(Change<R> change, byte[] encoded, Codec<?, R> codec) {
        this.codec = codec;
        this.epoch = change.at().epoch().value();
        this.index = change.at().index().value();
        this.bytes = encoded.length;
        if (bytes <= ENCODED_BYTES_MAX) this.encoded = encoded;
        else this.change = change;
    }

    long index() {
        return index;
    }

    /** Its size as the codec encodes it. */
    int bytes() {
        return bytes;
    }

    /** Decoded once, however many watches read it. */
    Change<R> change() {
        Change<R> known = change;
        return known == null ? decoded() : known;
    }

    private synchronized Change<R> decoded() {
        if (change == null) {
            change = new Change<>(EntryId.of(epoch, index), codec.decodeReply(encoded));
            encoded = null;
        }
        return change;
    }
}
