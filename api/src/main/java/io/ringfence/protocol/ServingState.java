package io.ringfence.protocol;

/** Whether a group is serving, as its leader reports it. */
public sealed interface ServingState {
    /** The group accepts no requests now, for the given reason. */
    record NotServing(String reason) implements ServingState {}

    /**
     * The group accepts requests in that epoch. This is published only after the leader's no-op
     * entry is committed.
     */
    record Serving(Term epoch) implements ServingState {
        /** Whether a log that ends with that entry has nothing of this epoch yet. */
        public boolean isAheadOf(EntryId last) {
            return last.epoch().isBefore(epoch);
        }
    }

    /** The replica on this node has failed, and serves nothing until the process is restarted. */
    record Poisoned(String cause) implements ServingState {}

    /** The state as other nodes see it. A failed leader is only a missing leader to them. */
    default ServingState elsewhere() {
        if (!(this instanceof Poisoned p)) return this;
        return new NotServing("the leader has failed: " + p.cause());
    }
}
