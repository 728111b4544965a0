package io.ringfence.internal.message;

import io.ringfence.api.internal.client.ClientRequest;

/** The messages of the actor that answers reads from this node's replica. */
public interface ReaderMessage {
    /** A query that is for the replica on this node. */
    record Take(ClientRequest request) implements ReaderMessage {}
}
