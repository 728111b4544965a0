package io.ringfence.api;

import io.ringfence.protocol.Index;
import java.util.List;

/**
 * The next changes of a watch.
 *
 * @param changes in log order; empty if the wait ended without a change
 * @param next the index from which to continue, at any node; all earlier changes of this watch have
 *     been delivered
 */
public record Changes<R>(List<Change<R>> changes, Index next) {
    public Changes {
        changes = List.copyOf(changes);
    }
}
