package io.ringfence.entity.internal;

import java.util.List;

/** The requests that the adapter answers itself. */
public sealed interface EntityQuery {
    /** Queries the {@link EntityReply.State} of one entity. */
    record Read(String id) implements EntityQuery {}

    /** Watches some entities of one partition. */
    record Follow(List<String> ids) implements EntityQuery {}
}
