package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import java.time.Instant;

/**
 * The log position and the time of a command. They are the same on every replica.
 *
 * @param entryId of the command: grows with every command for ever
 * @param timeMillis the replicated clock, in milliseconds since the Unix epoch; never falls. A
 *     query has no entry: it gets the time of the last applied entry in an {@link EventSourced}
 *     state machine, however old that is, and 0 in a {@link StateMachine}
 * @param version of the state machine's rules by which the command counts: the highest one that all
 *     members knew when the leader took it, {@link StateMachine#version}. It never falls
 */
public record Context(EntryId entryId, long timeMillis, int version) {
    /** Of version 1 of the rules. */
    public Context(EntryId entryId, long timeMillis) {
        this(entryId, timeMillis, 1);
    }

    /** {@link #timeMillis} as an instant. */
    public Instant time() {
        return Instant.ofEpochMilli(timeMillis);
    }
}
