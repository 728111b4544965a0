package io.ringfence.architecture.violations.protocol;

/** Recognized by its return type, so that classes split off from the rules are covered too. */
public final class VoteRules {
    private VoteRules() {}

    public static Decision onRequestVote(ReplicaState state, String message) {
        return new Decision(message + " at term " + state.term());
    }
}
