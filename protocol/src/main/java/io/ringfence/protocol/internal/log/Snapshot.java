package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.Optional;

/**
 * Describes a snapshot: the state right after one entry. Its bytes are in the chunk store.
 *
 * @param chain the running digest over all entries up to its position
 * @param state the digest of the state; {@link Digest#NONE} if the state machine has none
 * @param content the digest of all chunks in order
 * @param chunks the number of chunks, which are numbered from 0
 * @param bytes the total size of all chunks
 * @param segmented whether most chunks belong to segments, which other snapshots share (ADR 0009)
 * @param feedBytes how many of the bytes are in the feed (ADR 0092)
 * @param copyOf the replica from which this state, or an earlier one that it was computed from, was
 *     copied before a quorum had confirmed it; empty otherwise (ADR 0059)
 */
public record Snapshot(
        LogPosition position,
        Digest chain,
        Digest state,
        Digest content,
        int chunks,
        long bytes,
        boolean segmented,
        long feedBytes,
        Optional<ReplicaId> copyOf) {
    public Snapshot {
        boolean nowhere = position.id().equals(EntryId.ZERO);
        if (nowhere || chunks < 1 || bytes < 0 || bytes == Long.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "no snapshot: of " + chunks + " chunks at " + position.id());
        }
    }

    /** A snapshot without segments that is not an unconfirmed copy. */
    public Snapshot(
            LogPosition position,
            Digest chain,
            Digest state,
            Digest content,
            int chunks,
            long bytes) {
        this(position, chain, state, content, chunks, bytes, false, 0, Optional.empty());
    }

    public Snapshot withCopyOf(Optional<ReplicaId> origin) {
        return new Snapshot(
                position, chain, state, content, chunks, bytes, segmented, feedBytes, origin);
    }

    public SnapshotId id() {
        return new SnapshotId(position.id(), content);
    }

    public EntryId at() {
        return position.id();
    }

    public Snapshot with(TypeShape shape) {
        return movedTo(position.with(shape));
    }

    public Snapshot movedTo(LogPosition other) {
        return new Snapshot(
                other, chain, state, content, chunks, bytes, segmented, feedBytes, copyOf);
    }

    /** This snapshot as the head of segments, whose chunks follow its own. */
    public Snapshot withSegments(int moreChunks, long moreBytes) {
        return new Snapshot(
                position,
                chain,
                state,
                content,
                Math.addExact(chunks, moreChunks),
                bytes + moreBytes,
                true,
                feedBytes,
                copyOf);
    }

    public Snapshot withFeedBytes(long ofFeed) {
        return new Snapshot(
                position, chain, state, content, chunks, bytes, segmented, ofFeed, copyOf);
    }

    /** Without the feed, whose segments later snapshots keep as they are. */
    public long stateBytes() {
        return bytes - feedBytes;
    }

    public Index index() {
        return position.index();
    }

    /** The digests of the history up to this snapshot. */
    public Fingerprint fingerprint() {
        return new Fingerprint(at(), chain, state);
    }
}
