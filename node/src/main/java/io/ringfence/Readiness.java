package io.ringfence;

import io.ringfence.protocol.ServingState;
import java.util.Optional;

/**
 * Whether a group can rely on the replica of a node: the group is serving, and the replica votes
 * and has caught up. A rolling restart waits for this before it stops the next node.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param reason a human-readable explanation. A ready node adds a warning if its heap or its disk
 *     is filling up
 */
public record Readiness(boolean ready, String reason) {
    /** Derives the readiness from a node's serving state and the status of its replica. */
    public static Readiness of(ServingState state, ReplicaStatus status) {
        if (state instanceof ServingState.NotServing s) return not(s.reason());
        if (state instanceof ServingState.Poisoned s) return not(s.cause());
        ServingState.Serving serving = (ServingState.Serving) state;
        String serves = "serving in epoch " + serving.epoch();
        return notReadyReason(status, serving)
                .map(Readiness::not)
                .orElseGet(() -> new Readiness(true, serves).withWarning(status));
    }

    /** A full node stays ready, so that clients can reach it and delete. */
    Readiness withWarning(ReplicaStatus status) {
        return status.heap()
                .flatMap(heap -> heap.warning(status.replica()))
                .or(() -> status.process().flatMap(p -> p.diskWarning(status.replica())))
                .filter(warning -> ready)
                .map(warning -> new Readiness(true, reason + "; " + warning))
                .orElse(this);
    }

    static Readiness not(String reason) {
        return new Readiness(false, reason);
    }

    /** Why the replica is not ready; empty if it is. */
    private static Optional<String> notReadyReason(
            ReplicaStatus status, ServingState.Serving serving) {
        ReplicaRole role = status.replicaRole();
        if (role == ReplicaRole.REMOVED) {
            return Optional.of("the replica here was removed from the group");
        }
        if (role != ReplicaRole.LEADER && role != ReplicaRole.FOLLOWER) {
            String name =
                    switch (role) {
                        case LEARNER -> "a learner";
                        case RECOVERING -> "recovering";
                        case QUARANTINED ->
                                "quarantined"
                                        + status.quarantine().map(why -> ": " + why).orElse("");
                        default -> status.role();
                    };
            return Optional.of(
                    "the group serves, but the replica here has no vote yet: it is " + name);
        }
        Optional<String> halted = status.versions().flatMap(VersionStatus::halted);
        if (halted.isPresent()) return halted;
        boolean behind = serving.isAheadOf(status.last());
        if (status.resync().isPresent() || behind) {
            return Optional.of("the group serves, but the replica here is behind");
        }
        return Optional.empty();
    }
}
