package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Message;

/** A message in flight. */
record Packet(ReplicaId from, ReplicaId to, boolean toLeader, Message message) {}
