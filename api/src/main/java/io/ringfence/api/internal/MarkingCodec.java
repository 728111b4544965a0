package io.ringfence.api.internal;

import io.ringfence.protocol.Payload;

/** The codec of the built-in state machine, whose transactions a leader marks. */
public interface MarkingCodec {
    /**
     * The command as a leader appends it. A transaction is marked as supported by every replica,
     * because stored logs may contain unmarked transactions that were rejected.
     */
    Payload marked(Payload command);
}
