package io.ringfence.api;

import io.ringfence.api.internal.values.Difference;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;

/**
 * Converts a state to the records of a snapshot, and back. Snapshots are kept for the lifetime of
 * the group, so all earlier encodings must remain readable.
 *
 * <p>Called on threads that may block, not on the replica's thread.
 *
 * @param <S> state
 */
public interface SnapshotCodec<S> {
    /**
     * The encoding version, not negative. Raise it in a release that encodes equal states
     * differently: during a rolling upgrade, replicas with different versions do not compare their
     * digests.
     */
    default int version() {
        return 1;
    }

    /**
     * The records of a state, each at most some megabytes, created on demand, so that the heap
     * never holds a second copy of the state. Equal states give equal records in the same order, on
     * every JVM: replicas compare their digests.
     */
    Iterator<byte[]> encode(S state);

    /** Encodes for a state machine version: see {@link Codec#encodeReply(Object, int)}. */
    default Iterator<byte[]> encode(S state, int version) {
        return encode(state);
    }

    /**
     * Decodes a state. The iterator throws if the records are damaged; let that exception
     * propagate.
     *
     * @throws IllegalArgumentException if the records are not a valid state
     */
    S decode(Iterator<byte[]> records);

    /**
     * Checks that the stored records of a state decode to that state. Called for each snapshot,
     * before the log is compacted behind it, and for the empty state when a group starts. By
     * default the order of maps and sets does not count.
     *
     * <p>By default it decodes all records, which needs heap for a second state. When the heap has
     * no room for that, the node calls {@link #decode} instead with slices of the records, each
     * after the first few records, and discards the results. That shows less, and fails if records
     * depend on one another. So a codec for large states overrides this method, and checks one
     * record at a time.
     *
     * @throws IllegalArgumentException with the difference, if the decoded state differs
     */
    default void verify(S state, Iterator<byte[]> records) {
        S read = decode(records);
        // A codec may sort a map, or leave out a cache, so that equal states give equal records.
        Optional<String> difference = Difference.ignoringOrder(state, read);
        if (difference.isPresent() && !Objects.equals(state, read)) {
            throw new IllegalArgumentException(difference.get());
        }
        if (records.hasNext()) throw new IllegalArgumentException("decode left records unread");
    }
}
