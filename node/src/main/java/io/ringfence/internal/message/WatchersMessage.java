package io.ringfence.internal.message;

import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.protocol.ServingState;
import java.util.concurrent.Executor;

/** The messages of the actor that serves watches. */
public interface WatchersMessage {
    /**
     * A watch, of a client of this node's or of a service.
     *
     * @param afterOutcomes runs a task when that client has been given its earlier outcomes
     */
    record Take(ClientRequest request, Executor afterOutcomes) implements WatchersMessage {}

    /** The clients have been given the changes that were sent so far. */
    record Delivered() implements WatchersMessage {}

    /** More was applied. */
    record Applied() implements WatchersMessage {}

    /** Whether the group serves changed. */
    record ServingSeen(ServingState serving) implements WatchersMessage {}

    /** This node leaves the cluster. Watches should continue at another one. */
    record Leave() implements WatchersMessage {}

    /** Somebody has waited for as long as he wanted to. */
    record Wake() implements WatchersMessage {}
}
