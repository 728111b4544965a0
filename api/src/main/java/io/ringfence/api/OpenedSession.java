package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import java.time.Duration;

/**
 * An open session, for a client that numbers its commands itself.
 *
 * @param id identifies the session in each of its commands
 * @param timeToLive the idle time after which the session expires, on the replicated clock
 * @param outstandingMax the maximum number of commands from the lowest unacknowledged one to the
 *     newest
 */
public record OpenedSession(EntryId id, Duration timeToLive, int outstandingMax) {}
