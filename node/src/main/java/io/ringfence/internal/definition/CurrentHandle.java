package io.ringfence.internal.definition;

import io.ringfence.GroupHandle;
import java.util.Optional;

/** The handle of a hosted group, which changes when the host replaces its actor system. */
public interface CurrentHandle<C, R> {
    /** Empty while the host has no actor system. */
    Optional<GroupHandle<C, R>> current();
}
