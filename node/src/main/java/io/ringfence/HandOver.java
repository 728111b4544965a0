package io.ringfence;

import akka.actor.CoordinatedShutdown;

/**
 * The shutdown reason of a node that terminated its actor system to transfer leadership.
 *
 * @param group that is handed over
 * @param cause in a sentence
 * @deprecated Leadership transfer does not terminate the actor system, so Ringfence never uses this
 *     reason.
 */
@Deprecated
public record HandOver(String group, String cause) implements CoordinatedShutdown.Reason {}
