package io.ringfence;

import io.ringfence.protocol.EntryId;

/**
 * A snapshot that a replica could not write, or could not read back. The replica keeps its log, and
 * reports the failure until it has a snapshot at that entry or at a later one.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param at the entry of the snapshot
 * @param reason the cause and the remedy, for the operator
 */
public record SnapshotFailure(EntryId at, String reason) {}
