package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Optional;

/**
 * The leader for which a replica holds its next vote, while that leader may serve lease reads.
 *
 * @param to empty if a restart lost the leader's identity
 * @param untilMillis on the replica's monotonic clock; {@link #FROM_NEXT_TICK} until the hold's
 *     timer starts
 */
record VoteHold(Optional<LeaderId> to, long untilMillis) {
    /** The last tick may be long past when a hold starts, so its time counts from the next. */
    static final long FROM_NEXT_TICK = Long.MAX_VALUE;

    static final VoteHold NONE = new VoteHold(Optional.empty(), Long.MIN_VALUE);

    /** After a restart, the replica must assume that it was holding its vote. */
    static final VoteHold FORGOTTEN = new VoteHold(Optional.empty(), FROM_NEXT_TICK);

    static VoteHold to(LeaderId leader) {
        return new VoteHold(Optional.of(leader), FROM_NEXT_TICK);
    }

    VoteHold started(long nowMillis, long lengthMillis) {
        return untilMillis == FROM_NEXT_TICK ? new VoteHold(to, nowMillis + lengthMillis) : this;
    }

    /**
     * Whether the hold forbids a vote for the candidate. One from the lease holder's node is
     * exempt: a node runs one leader at a time, and a new one does not use its predecessor's lease.
     */
    boolean forbids(LeaderId candidate, long nowMillis) {
        boolean same = to.isPresent() && to.get().replica().equals(candidate.replica());
        return nowMillis < untilMillis && !same;
    }
}
