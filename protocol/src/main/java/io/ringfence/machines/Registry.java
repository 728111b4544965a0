package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.RegistryReply.Value;
import org.pcollections.TreePMap;

/**
 * Keys with values, each write of which can be made to depend on what it replaces.
 *
 * <p>A key's version is the index of the entry that wrote it, etcd's {@code mod_revision}: it grows
 * with every write of the key, and no version ever comes back, not even when the key is deleted and
 * made anew. Who writes "if the version is still 7" overwrites what was read and nothing else.
 *
 * <p>Keys are ordered by UTF-16 code units.
 */
public final class Registry {
    private static final StateMachine<TreePMap<String, Value>, RegistryCommand, RegistryReply>
            MACHINE = new RegistryMachine<>(RegistryKeys.IN_TREE_MAP);
    private static final Codec<RegistryCommand, RegistryReply> CODEC = new RegistryCodec();

    private Registry() {}

    /** For nodes with a replica. */
    public static StateMachine<TreePMap<String, Value>, RegistryCommand, RegistryReply> machine() {
        return MACHINE;
    }

    /** For services without a replica. */
    public static Codec<RegistryCommand, RegistryReply> codec() {
        return CODEC;
    }
}
