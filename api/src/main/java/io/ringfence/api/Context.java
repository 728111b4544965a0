package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import java.time.Instant;
import java.util.Map;

/**
 * The log position and the time of a command or a query. Those of a command are the same on every
 * replica.
 *
 * <p>A linearizable query gets the leader's time from when it started to confirm the read, or the
 * time of an earlier write that is still in flight. So under one leader, such reads and writes
 * never go back in time. An {@code at-least} or {@code local} query gets the leader's last known
 * time plus what has elapsed on its node since, so two of them can differ by a network delay. A
 * node that has reached no leader since its start uses its own clock.
 *
 * @param entryId the command's entry; increases with every command. A query gets the last entry
 *     that its state includes
 * @param timeMillis the replicated clock, in milliseconds since the Unix epoch; never decreases
 *     from one command to the next. A query gets the current time, also in a group without writes,
 *     and never an earlier one than the last entry of its state: see {@code docs/use/time.md}
 * @param version the state machine version that applies to the command: the highest {@link
 *     StateMachine#version} that all members supported when the leader accepted it. It never
 *     decreases
 * @param steadyMillis {@code timeMillis} minus all steps of the replicated clock so far. Like that
 *     time it does not go back, and it advances only as time elapses, so use it for a TTL. It is
 *     not a date: compare it only with other steady times of the same group
 * @param metadata the strings that the command was submitted with, in the order of their keys. The
 *     command of an outbox's handler has those of its event. Empty for queries and timers
 */
public record Context(
        EntryId entryId,
        long timeMillis,
        int version,
        long steadyMillis,
        Map<String, String> metadata) {
    /** {@link #timeMillis} as an instant. */
    public Instant time() {
        return Instant.ofEpochMilli(timeMillis);
    }
}
