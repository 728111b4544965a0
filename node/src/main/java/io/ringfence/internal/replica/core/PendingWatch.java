package io.ringfence.internal.replica.core;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.Payload;
import java.util.Optional;

/** A watch that waits for something newer than its client has. For one thread at a time. */
public interface PendingWatch {
    /** The response, once there is one. */
    Optional<Outcome<Payload>> poll();

    /** The response after a timeout. */
    Outcome<Payload> onTimeout();

    /** The request for other nodes, if this one no longer has the changes. */
    default Optional<WatchFormat.ChangesWatch> elsewhere() {
        return Optional.empty();
    }
}
