package io.ringfence.internal.node.runtime;

import akka.actor.CoordinatedShutdown;

/** The shutdown reason of an actor system that is to be replaced by a new one. */
record Rejoin(String cause) implements CoordinatedShutdown.Reason {}
