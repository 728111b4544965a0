package io.ringfence.protocol;

/**
 * The author of an answer: the replica, its incarnation, and whether that keeps its promises. A
 * vote or an acknowledgement counts only for the incarnation that the log names.
 *
 * @param changes whether this process knows that members can change; false for older versions
 */
public record Standing(ReplicaId replica, Incarnation incarnation, Kind kind, boolean changes) {
    /** Whether the promises of an incarnation are worth anything. */
    public enum Kind {
        /** Nothing of any group in the journal: its grant counts for a founding by all, only. */
        UNFOUNDED,
        /**
         * What it promised is durable: it was founded, readmitted, or joined as the incarnation it
         * is. Whether it votes, a log says.
         */
        VOTER,
        /** It lost something: it grants, confirms and counts for nothing. */
        RECOVERING
    }

    /** Of a process of this version. */
    public Standing(ReplicaId replica, Incarnation incarnation, Kind kind) {
        this(replica, incarnation, kind, true);
    }

    public boolean isVoter() {
        return kind == Kind.VOTER;
    }

    public boolean isRecovering() {
        return kind == Kind.RECOVERING;
    }
}
