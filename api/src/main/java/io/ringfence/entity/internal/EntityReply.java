package io.ringfence.entity.internal;

/** A reply of the adapter, or a change. */
public sealed interface EntityReply {
    /** The reply of a decision. */
    record Reply(String kind, Object value) implements EntityReply {}

    /**
     * The state of an entity, which a client decodes with {@link Kind#received}.
     *
     * @param json empty for the empty state
     * @param deleted whether the change has deleted the entity after it had this state
     */
    record State(String id, byte[] json, boolean deleted) implements EntityReply {}

    /** The reply to an {@link Awaited} command that has left that state as it was. */
    record Unchanged(Reply reply, State state) implements EntityReply {}
}
