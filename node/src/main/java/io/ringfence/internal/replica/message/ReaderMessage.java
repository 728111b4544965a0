package io.ringfence.internal.replica.message;

import io.ringfence.api.internal.client.ClientRequest;

/** The messages of the actor that serves reads from this node's replica. */
public interface ReaderMessage {
    record Take(ClientRequest request) implements ReaderMessage {}
}
