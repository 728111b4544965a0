package io.ringfence.internal.replica.group;

import akka.actor.CoordinatedShutdown;
import io.ringfence.Ringfence;

/**
 * The shutdown reason of a node whose replica an operator has removed from the group. The
 * application should exit; see {@link Ringfence#afterwards}.
 */
public record Removed(String group, String cause) implements CoordinatedShutdown.Reason {}
