package io.ringfence;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A backup of a group's state at one entry. Concatenate its parts to get the file that {@code
 * ./ringfence restore} reads. Use it from one reader, which requests each part after it has
 * received the previous part. The replica keeps the snapshot for some seconds after each request.
 */
public interface GroupBackup {
    /** The last entry that the backup includes. */
    EntryId at();

    /** The size of all parts together. */
    long bytes();

    /**
     * The next part, up to 1 MiB; empty after the last one. Fails when it cannot be read. No part
     * is repeated, so start a new backup if a stage fails or is cancelled.
     */
    CompletionStage<Optional<Payload>> next();
}
