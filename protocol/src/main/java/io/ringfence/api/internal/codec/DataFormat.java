package io.ringfence.api.internal.codec;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;

/**
 * The data formats of the default JSON. The log says which one is active, so that all replicas
 * write and read the same bytes in a rolling upgrade. A user's own codec has only one format.
 */
public final class DataFormat {
    /** The format of groups in which no other has been activated. */
    public static final int FIRST = 0;

    /** The newest format that this build knows. */
    public static final int CURRENT = 1;

    private DataFormat() {}

    public static <C, R> Codec<C, R> in(int format, Codec<C, R> codec) {
        return codec;
    }

    public static <E> EventCodec<E> in(int format, EventCodec<E> codec) {
        return codec;
    }

    public static <S> SnapshotCodec<S> in(int format, SnapshotCodec<S> codec) {
        return codec;
    }
}
