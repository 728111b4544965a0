package io.ringfence.internal;

import io.ringfence.GroupHandle;
import io.ringfence.internal.entity.EntityStorage;
import io.ringfence.internal.entity.store.EntityFiles;

/** Lets a test reach the entity files of a running replica. */
public final class ReplicaFiles {
    private ReplicaFiles() {}

    public static EntityFiles of(GroupHandle<?, ?> replica) {
        return ((EntityStorage) ((LocalGroupHandle<?, ?>) replica).running().shared().storage())
                .files();
    }
}
