package io.ringfence.protocol.internal.replica;

/**
 * A state from which a replica recovers without the journal rows up to an event (ADR 0009). It
 * already includes a snapshot that a later event records, so events must be applied with {@link
 * ReplicaState#replay}.
 *
 * @param number the sequence number of the last event that it replaces, from 1
 */
public record Checkpoint(long number, ReplicaState state) {}
