package io.ringfence.internal.replica;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.Payload;
import java.util.Optional;

/** A watch that waits for something newer than its client has. For one thread at a time. */
public interface PendingWatch {
    /** The answer, once there is one. */
    Optional<Outcome<Payload>> look();

    /** The answer when the time is over. */
    Outcome<Payload> none();

    /** What to ask the other nodes for, if it is gone here. */
    default Optional<WatchFormat.OfChanges> elsewhere() {
        return Optional.empty();
    }
}
