package io.ringfence;

import akka.actor.CoordinatedShutdown;

/**
 * The shutdown reason of a node that terminated its actor system to transfer leadership.
 *
 * @deprecated Leadership transfer does not terminate the actor system, so Ringfence never uses this
 *     reason.
 */
@Deprecated
public record HandOver(String group, String cause) implements CoordinatedShutdown.Reason {}
