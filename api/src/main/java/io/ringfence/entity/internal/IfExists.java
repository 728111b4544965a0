package io.ringfence.entity.internal;

/**
 * A kind's query that runs only if its entity has a state. The reply is otherwise an empty {@link
 * EntityReply.State}.
 */
public record IfExists(Object query) {}
