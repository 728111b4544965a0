package io.ringfence.persistence.internal.snapshot;

import io.ringfence.protocol.EntryId;
import java.util.List;

/**
 * The result of verifying every byte of a snapshot in the chunk store.
 *
 * @param contentKey a {@link ChunkedSnapshot#contentKey}, or the key of a draft
 * @param chunks the number of stored chunks
 * @param bytes their total size
 * @param problems descriptions of the first few missing or corrupt chunks
 */
public record ChunksFinding(
        EntryId entryId,
        String contentKey,
        Verdict verdict,
        int chunks,
        long bytes,
        List<String> problems) {

    public ChunksFinding {
        problems = List.copyOf(problems);
    }

    /** Whether a stored snapshot can be used. */
    public enum Verdict {
        /** Complete and intact. */
        WHOLE,
        /** Intact, but chunks are missing: a transfer that may be resumed. */
        INCOMPLETE,
        /** A size, checksum or digest does not match, or a page is damaged. */
        CORRUPT,
        /** Still being written, or abandoned by a process that exited. */
        DRAFT
    }
}
