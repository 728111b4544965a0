package io.ringfence.internal.replica.message;

import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.protocol.ServingState;
import java.util.concurrent.Executor;

/** The messages of the actor that serves watches. */
public interface WatchersMessage {
    /**
     * A watch from a local or remote client.
     *
     * @param afterOutcomes runs a task after the client has received its earlier outcomes
     */
    record Take(ClientRequest request, Executor afterOutcomes) implements WatchersMessage {}

    /** The clients have received the changes that were sent so far. */
    record Delivered() implements WatchersMessage {}

    /** The replica has applied more entries, or has halted. */
    record Applied() implements WatchersMessage {}

    /** The serving state has changed. */
    record ServingSeen(ServingState serving) implements WatchersMessage {}

    /** This node leaves the cluster. Watches should continue at another one. */
    record Leave() implements WatchersMessage {}

    /** The deadline of a watch has passed. */
    record Wake() implements WatchersMessage {}
}
