package io.ringfence.api;

import io.ringfence.protocol.Index;
import java.util.List;

/**
 * The next changes of a watch.
 *
 * @param changes in the order of the log; none, when there was nothing new for a while
 * @param next the index from which to continue, at any node; all earlier changes of this watch have
 *     been delivered
 */
public record Changes<R>(List<Change<R>> changes, Index next) {
    public Changes {
        changes = List.copyOf(changes);
    }
}
