package io.ringfence.internal.replica.group;

import akka.actor.CoordinatedShutdown;
import io.ringfence.Ringfence;

/**
 * The shutdown reason of a node whose replica has failed permanently. The replica needs an
 * operator; see {@link Ringfence#afterwards}.
 */
public record Poisoned(String group, String cause) implements CoordinatedShutdown.Reason {}
