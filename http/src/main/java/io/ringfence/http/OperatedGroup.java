package io.ringfence.http;

import io.ringfence.GroupHandle;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;

/**
 * A group as the HTTP server uses it, whatever its state machine. Thread-safe.
 *
 * @hidden
 */
public interface OperatedGroup<C, R> {
    /**
     * @throws Refusal 503 while the node has no actor system
     */
    GroupHandle<C, R> handle();

    /**
     * For requests that need the leader.
     *
     * @throws Refusal 503 while the node has no actor system, or is still joining its cluster
     */
    GroupHandle<C, R> toLeader();

    /** Empty while the node has no actor system. */
    Optional<GroupHandle<C, R>> up();

    ServingState serving();

    /** The recent changes of the serving state, oldest first. */
    List<ServingLog.Change> history();
}
