package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.Index;

/**
 * A range of indexes that was skipped when the group was recovered or restored. Any entries that
 * clients saw in this range were lost with the old group.
 *
 * @param after the last index before the gap
 * @param next the first index after the gap
 */
public record Gap(Index after, Index next) {
    public Gap {
        if (!after.isBefore(next)) {
            throw new IllegalArgumentException("invalid gap between " + after + " and " + next);
        }
    }

    public boolean has(Index index) {
        return index.isAfter(after) && index.isBefore(next);
    }
}
