package io.ringfence.internal.replica.context;

import akka.actor.CoordinatedShutdown;
import io.ringfence.Ringfence;

/**
 * The shutdown reason of a node that lost its lock, so that another process may now run the same
 * replica. Acquire the ownership again, and start an actor system with it; see {@link
 * Ringfence#afterwards}.
 */
public record OwnershipLost(String cause) implements CoordinatedShutdown.Reason {}
