package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import java.time.Duration;

/**
 * An open session, for a client that numbers its commands itself.
 *
 * @param id names it in each of its commands
 * @param timeToLive without a command, on the group's replicated clock, until it expires
 * @param outstandingMax from the lowest command that is not acknowledged to the newest
 */
public record OpenedSession(EntryId id, Duration timeToLive, int outstandingMax) {}
