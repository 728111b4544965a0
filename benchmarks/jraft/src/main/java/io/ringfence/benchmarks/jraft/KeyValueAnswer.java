package io.ringfence.benchmarks.jraft;

import java.io.Serializable;

/** The response to a request. Not a record, because Hessian cannot deserialize records. */
final class KeyValueAnswer implements Serializable {
    private static final long serialVersionUID = 1;

    private final byte[] value;
    private final String refusal;
    private final int leader;

    /**
     * @param value the result of a query; empty for a write
     * @param refusal why the request was rejected, or null
     * @param leader the leader's port, if the rejecting server knows it, or 0
     */
    KeyValueAnswer(byte[] value, String refusal, int leader) {
        this.value = value;
        this.refusal = refusal;
        this.leader = leader;
    }

    byte[] value() {
        return value;
    }

    String refusal() {
        return refusal;
    }

    int leader() {
        return leader;
    }
}
