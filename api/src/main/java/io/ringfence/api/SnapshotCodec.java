package io.ringfence.api;

import io.ringfence.api.internal.values.Difference;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;

/**
 * A state as records, for snapshots, and back. Snapshots are kept for as long as the group lives:
 * what was once written must stay readable.
 *
 * <p>Called on threads that may wait, not on the replica's.
 *
 * @param <S> state
 */
public interface SnapshotCodec<S> {
    /**
     * Raised with a release in which equal states give other records than before: replicas of two
     * versions, side by side while nodes are upgraded one by one, do not compare their digests. Not
     * negative.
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

    /**
     * Encodes the state for the given state machine version, like {@link Codec#encodeReply(Object,
     * int)}.
     */
    default Iterator<byte[]> encode(S state, int version) {
        return encode(state);
    }

    /**
     * The state of these records. The iterator throws if the records are damaged; let that
     * exception propagate.
     *
     * @throws IllegalArgumentException when the records are not a valid state; the message says why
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
     * @throws IllegalArgumentException when they do not; the message shows the difference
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
