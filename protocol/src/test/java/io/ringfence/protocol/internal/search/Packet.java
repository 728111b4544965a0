package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.message.Response;

/** A message to the replica on a node, or to the leader there if it is a response. */
record Packet(ReplicaId from, ReplicaId to, Message message) {
    boolean isResponse() {
        return message instanceof Response;
    }

    @Override
    public String toString() {
        String text = MessageLines.message(message);
        if (message instanceof Response m) return m.leader() + " <- " + from + ": " + text;
        if (message instanceof Message.Probe m) return to + " <- " + m.asker() + ": " + text;
        if (message instanceof Message.FromLeader m) return to + " <- " + m.leader() + ": " + text;
        return to + " <- " + from + ": " + text;
    }
}
