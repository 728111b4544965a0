package io.ringfence.internal;

import io.ringfence.GroupHandle;
import io.ringfence.internal.store.EntityFiles;

/** Lets a test reach the entity files of a running replica. */
public final class ReplicaFiles {
    private ReplicaFiles() {}

    public static EntityFiles of(GroupHandle<?, ?> replica) {
        return ((LocalGroupHandle<?, ?>) replica).running().shared().entityFiles().orElseThrow();
    }
}
