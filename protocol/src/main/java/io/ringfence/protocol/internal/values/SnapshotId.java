package io.ringfence.protocol.internal.values;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.Digest;

/**
 * Identifies a snapshot by its content, so its chunks may come from any replica that has it.
 *
 * @param at the snapshot's last entry
 * @param content the digest of all its bytes
 */
public record SnapshotId(EntryId at, Digest content) {
    public Index index() {
        return at.index();
    }

    @Override
    public String toString() {
        return at + "#" + content;
    }
}
