package io.ringfence.http.internal.server;

import io.ringfence.GroupHandle;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;

/**
 * A group as HTTP uses it, whatever its state machine. Thread-safe.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface OperatedGroup<C, R> {
    /**
     * @throws Refusal 503 when there is none now
     */
    GroupHandle<C, R> handle();

    /**
     * For requests that need the leader.
     *
     * @throws Refusal 503 also when this node does not know it yet
     */
    GroupHandle<C, R> toLeader();

    /** Empty when there is none now. */
    Optional<GroupHandle<C, R>> up();

    ServingState serving();

    /** How the group served since this process started, up to now. */
    List<ServingLog.Change> history();
}
