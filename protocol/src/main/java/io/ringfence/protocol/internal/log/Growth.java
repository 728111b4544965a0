package io.ringfence.protocol.internal.log;

/**
 * What a command does to the size of the state. Only the leader of a full group asks (ADR 0062).
 */
public enum Growth {
    /** The state becomes smaller. */
    SHRINKS,
    /** The state does not grow, or only within a limit of its own. */
    NONE,
    /** The leader cannot tell. */
    UNKNOWN,
    /** The state becomes larger, or its state machine says that it may. */
    GROWS
}
