package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.Splice;
import io.ringfence.internal.replica.state.DeferredChange;
import java.util.concurrent.Executor;

/** The state after a splice, which is folded only if a watch follows its entity. */
record SplicedChange(String id, Splice splice, EntityMap after)
        implements DeferredChange<EntityReply> {
    /** The objects of one {@link EntityMap} that later ones do not share. */
    private static final int OBJECTS_BYTES = 384;

    /** By how much the encoded length of a state can exceed that of an empty one. */
    private static final int LENGTH_BYTES = 4;

    @Override
    public EntityReply head() {
        return new EntityReply.State(id, Frames.NONE, false);
    }

    @Override
    public int deferredBytes() {
        return LENGTH_BYTES + splice.stateBytes();
    }

    @Override
    public int heapBytes() {
        return OBJECTS_BYTES + 2 * id.length() + splice.bytes().length;
    }

    @Override
    public boolean isInMemory() {
        return after.isInMemory(id);
    }

    @Override
    public Executor threads() {
        return ReadBatch.THREADS;
    }

    @Override
    public EntityReply whole() {
        return new EntityReply.State(id, after.state(id, splice), false);
    }
}
