package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;

/**
 * A key-value store with conditional writes.
 *
 * <p>A key's version is the index of the entry that wrote it, like etcd's {@code mod_revision}. It
 * increases with every write, and is never reused, even after the key is deleted. So a write that
 * is conditional on a version replaces exactly the value that the client has read.
 *
 * <p>Keys are ordered by UTF-16 code units.
 */
public final class Registry {
    private static final StateMachine<KeyTree, RegistryCommand, RegistryReply> MACHINE =
            new RegistryMachine();
    private static final Codec<RegistryCommand, RegistryReply> CODEC = new RegistryCodec();

    private Registry() {}

    /** For nodes with a replica. */
    public static StateMachine<KeyTree, RegistryCommand, RegistryReply> machine() {
        return MACHINE;
    }

    /** For services without a replica. */
    public static Codec<RegistryCommand, RegistryReply> codec() {
        return CODEC;
    }
}
