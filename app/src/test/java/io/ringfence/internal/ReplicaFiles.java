package io.ringfence.internal;

import io.ringfence.GroupHandle;
import io.ringfence.entity.internal.EntityStorage;
import io.ringfence.entity.internal.store.EntityFiles;

/** Lets a test reach the entity files of a running replica. */
public final class ReplicaFiles {
    private ReplicaFiles() {}

    public static EntityFiles of(GroupHandle<?, ?> replica) {
        return ((EntityStorage) ((LocalGroupHandle<?, ?>) replica).running().shared().storage())
                .files();
    }
}
