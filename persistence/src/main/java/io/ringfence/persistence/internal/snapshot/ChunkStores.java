package io.ringfence.persistence.internal.snapshot;

import com.typesafe.config.Config;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.ReplicaId;
import java.lang.reflect.InvocationTargetException;

/** Opens the chunk stores of snapshots. {@code ringfence.chunk-store.provider} names the class. */
public interface ChunkStores {
    /**
     * Opens a store and claims the replica's chunks, like {@link DatabaseChunkStore#open}. Blocks
     * for a few seconds at most.
     *
     * @throws ChunkFailure.Unavailable when it cannot be opened now
     */
    ChunkStore open(String group, ReplicaId replica, Ownership ownership);

    /**
     * The provider that the configuration names. Does not connect.
     *
     * @throws IllegalArgumentException when the class is not a provider, or has no constructor with
     *     a {@link Config}
     * @throws StartupException or {@link com.typesafe.config.ConfigException} when another setting
     *     is wrong
     */
    static ChunkStores of(Config config) {
        String name = config.getString("ringfence.chunk-store.provider");
        try {
            return Class.forName(name)
                    .asSubclass(ChunkStores.class)
                    .getConstructor(Config.class)
                    .newInstance(config);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException cause) throw cause;
            throw new IllegalArgumentException(notAProvider(name), e.getCause());
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalArgumentException(notAProvider(name), e);
        }
    }

    private static String notAProvider(String name) {
        return "ringfence.chunk-store.provider is not a chunk store provider: " + name;
    }
}
