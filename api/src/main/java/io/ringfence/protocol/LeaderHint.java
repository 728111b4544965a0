package io.ringfence.protocol;

/**
 * The newest leader that somebody heard of. News of an older epoch is ignored.
 *
 * @param epoch of that leader; {@link Term#ZERO} before any was heard of
 * @param word what was heard: where it is, say
 */
public record LeaderHint<W>(Term epoch, W word) {
    /** After an announcement by the leader of {@code of} itself. Its newest one counts. */
    public LeaderHint<W> told(Term of, W newer) {
        return of.isBefore(epoch) ? this : new LeaderHint<>(of, newer);
    }

    /** After learning from others that {@code of} has a leader: news only if its epoch is newer. */
    public LeaderHint<W> learnt(Term of, W newer) {
        return of.isAfter(epoch) ? new LeaderHint<>(of, newer) : this;
    }
}
