package io.ringfence.protocol;

/** Whether a group serves, as its leader tells it. */
public sealed interface ServingState {
    /** Takes no request now; why, as a sentence for people. */
    record NotServing(String reason) implements ServingState {}

    /** Takes requests, in that epoch; published only after its fence entry is committed. */
    record Serving(Term epoch) implements ServingState {
        /** Whether a log that ends with that entry has nothing of this epoch yet. */
        public boolean isAheadOf(EntryId last) {
            return last.epoch().isBefore(epoch);
        }
    }

    /** Serves nothing more on this node until the process is replaced. */
    record Poisoned(String cause) implements ServingState {}

    /** The state as other nodes see it. A failed leader is only a missing leader to them. */
    default ServingState elsewhere() {
        if (!(this instanceof Poisoned p)) return this;
        return new NotServing("the leader has failed: " + p.cause());
    }
}
