package io.ringfence.internal.replica.entity.levels;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.FeedStream;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What has happened to the feed between a {@link FeedLayout} and a snapshot. The methods may block.
 */
public interface FeedChanges {
    FeedChanges NONE = new FeedChanges() {};

    /** The entry of the snapshot. */
    default Index at() {
        return Index.of(Long.MAX_VALUE);
    }

    /** The streams after that entry. */
    default List<FeedStream> streams() {
        return List.of();
    }

    /** The records above the stream's floor that the entries after {@code covered} have added. */
    default Iterator<FeedRecord> added(FeedStream stream, Index covered) {
        return Collections.emptyIterator();
    }

    /** The records that the entries after {@code covered} have erased; empty if there are none. */
    default Optional<Predicate<FeedRecord>> erased(FeedStream stream, Index covered) {
        return Optional.empty();
    }
}
