package io.ringfence.api;

import io.ringfence.api.internal.codec.Difference;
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
     * The records of a state, each at most some megabytes, made when they are asked for, so that
     * the state is never whole in memory a second time. Equal states give equal records in the same
     * order, on every JVM: replicas compare their digests.
     */
    Iterator<byte[]> encode(S state);

    /** The same by the version of the rules, as {@link Codec#encodeReply(Object, int)}. */
    default Iterator<byte[]> encode(S state, int version) {
        return encode(state);
    }

    /**
     * The state of these records. They may turn out to be damaged on the way: what the iterator
     * throws goes through.
     *
     * @throws IllegalArgumentException when the records are no state; the message says why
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
