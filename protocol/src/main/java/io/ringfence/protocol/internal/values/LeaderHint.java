package io.ringfence.protocol.internal.values;

import io.ringfence.protocol.Term;

/**
 * The newest known leader. Information about an older epoch is ignored.
 *
 * @param epoch the leader's epoch; {@link Term#ZERO} while no leader is known
 * @param word what is known about the leader, such as its address
 */
public record LeaderHint<W>(Term epoch, W word) {
    /** Applies the leader's own announcement, which also replaces one of the same epoch. */
    public LeaderHint<W> told(Term of, W newer) {
        return of.isBefore(epoch) ? this : new LeaderHint<>(of, newer);
    }

    /** Applies another node's report about a leader, but only if its epoch is newer. */
    public LeaderHint<W> learnt(Term of, W newer) {
        return of.isAfter(epoch) ? new LeaderHint<>(of, newer) : this;
    }
}
