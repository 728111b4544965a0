package io.ringfence.protocol.internal.values;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;

/**
 * The status of the replica that sends a response: its id, its incarnation, and whether its durable
 * state can be trusted. A vote or an acknowledgement counts only for the incarnation that the log
 * names.
 */
public record Standing(ReplicaId replica, Incarnation incarnation, Kind kind) {
    /** Whether the votes and acknowledgements of an incarnation can be trusted. */
    public enum Kind {
        /**
         * Uninitialized: the journal has no group. Its vote counts only for a unanimous bootstrap.
         */
        UNFOUNDED,
        /**
         * Its votes and acknowledgements are durable: this incarnation was bootstrapped, was
         * readmitted, or joined. The log determines whether it is a voter or a learner.
         */
        VOTER,
        /** It lost data, so it does not vote, confirm reads, or count towards a quorum. */
        RECOVERING
    }

    public boolean isVoter() {
        return kind == Kind.VOTER;
    }

    public boolean isRecovering() {
        return kind == Kind.RECOVERING;
    }
}
