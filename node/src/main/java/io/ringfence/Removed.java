package io.ringfence;

import akka.actor.CoordinatedShutdown;

/**
 * The shutdown reason of a node whose replica an operator has removed from the group. The
 * application should exit; see {@link Ringfence#afterwards}.
 *
 * @param group from which the replica was removed
 * @param cause in a sentence
 */
public record Removed(String group, String cause) implements CoordinatedShutdown.Reason {}
