package io.ringfence.architecture.violations.persistence;

import io.ringfence.architecture.violations.protocol.ReplicaState;

/** Not a violation: persistence may encode the protocol's values. */
public final class LawAbiding {
    byte[] encode(ReplicaState state) {
        return Long.toString(state.term()).getBytes(java.nio.charset.StandardCharsets.UTF_8);
    }
}
