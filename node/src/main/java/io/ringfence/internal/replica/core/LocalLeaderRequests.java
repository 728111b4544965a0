package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.message.ReplicaMessage.HandOverState;
import io.ringfence.internal.replica.message.ReplicaMessage.ReportResults;
import java.util.Optional;

/**
 * The local leader's requests to the replica's state machine. They are sent only once, so they must
 * survive a restart of the replica. Used by the replica's thread.
 */
public final class LocalLeaderRequests {
    private Optional<ReportResults> results = Optional.empty();
    private Optional<HandOverState> state = Optional.empty();

    /** The most recent request, because a node runs one leader at a time. */
    Optional<ReportResults> results() {
        return results;
    }

    void results(ReportResults wanted) {
        results = Optional.of(wanted);
    }

    /** Empty once the leader has the state. */
    Optional<HandOverState> state() {
        return state;
    }

    void state(Optional<HandOverState> wanted) {
        state = wanted;
    }
}
