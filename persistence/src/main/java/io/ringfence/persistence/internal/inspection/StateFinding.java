package io.ringfence.persistence.internal.inspection;

import io.ringfence.protocol.internal.replica.ReplicaState;
import java.time.Instant;
import java.util.Optional;

/**
 * A snapshot that Akka stored of a replica's actor.
 *
 * @param sequenceNumber the last event that the snapshot covers
 * @param written the time on the writer's clock
 * @param state empty if the snapshot is unreadable
 * @param problem why the snapshot is unreadable; otherwise empty
 */
public record StateFinding(
        long sequenceNumber,
        Instant written,
        int payloadBytes,
        Optional<ReplicaState> state,
        String problem) {}
