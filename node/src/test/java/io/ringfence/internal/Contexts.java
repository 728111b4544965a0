package io.ringfence.internal;

import io.ringfence.GroupHandle;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.group.LocalGroupHandle;

/** Lets the tests of other packages read what a running replica holds. */
public final class Contexts {
    private Contexts() {}

    public static GroupContext of(GroupHandle<?, ?> replica) {
        return ((LocalGroupHandle<?, ?>) replica).running().shared();
    }
}
