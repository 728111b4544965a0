package io.ringfence;

import akka.actor.CoordinatedShutdown;

/**
 * The shutdown reason of a node that terminated its actor system to transfer leadership. Leadership
 * transfer no longer needs that, so the type remains only for source compatibility.
 *
 * @param group that is handed over
 * @param cause in a sentence
 */
public record HandOver(String group, String cause) implements CoordinatedShutdown.Reason {}
