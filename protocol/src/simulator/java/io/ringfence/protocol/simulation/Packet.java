package io.ringfence.protocol.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.message.Message;

/** A message in flight. */
record Packet(ReplicaId from, ReplicaId to, boolean toLeader, Message message) {}
