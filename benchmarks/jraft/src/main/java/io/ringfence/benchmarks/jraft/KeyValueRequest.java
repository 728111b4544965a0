package io.ringfence.benchmarks.jraft;

import java.io.Serializable;

/** A {@code KeyValue} command or query. Not a record, which Hessian cannot deserialize. */
final class KeyValueRequest implements Serializable {
    private static final long serialVersionUID = 1;

    private final byte[] command;

    KeyValueRequest(byte[] command) {
        this.command = command;
    }

    byte[] command() {
        return command;
    }
}
