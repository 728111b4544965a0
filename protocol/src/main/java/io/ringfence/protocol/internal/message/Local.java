package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.List;
import java.util.Optional;

/** A message from an actor on the same node. */
public sealed interface Local extends Message {

    /** To a replica: its journal was empty. {@code nonce} is random. */
    record Start(String nonce) implements Local {}

    /** To a stopped replica, even a quarantined one: become the group's recovery source. */
    record FoundAnew(String nonce, boolean quarantined, long wallMillis) implements Local {}

    /** To an empty replica: start a group from a backup. {@code nonce} is random. */
    record RestoreBackup(String nonce, Founding founding, Snapshot snapshot) implements Local {}

    /**
     * To a replica or a leader: the current time and random bits.
     *
     * @param nowMillis on this process's monotonic clock
     * @param wallMillis since the Unix epoch; may jump
     * @param chance fresh random bits
     */
    record Tick(long nowMillis, long wallMillis, long chance) implements Local {}

    /** To a leader: append this command. */
    record Propose(long request, Payload payload, Optional<InSession> session, Metadata metadata)
            implements Local {
        public Propose(long request, Payload payload, Optional<InSession> session) {
            this(request, payload, session, Metadata.NONE);
        }

        public Propose(long request, Payload payload) {
            this(request, payload, Optional.empty());
        }
    }

    /** To a leader: append the opening of a session with those limits. */
    record OpenSession(long request, SessionLimits limits) implements Local {}

    /** To a leader: close a session. Sent only if every replica supports such entries. */
    record CloseSession(long request, EntryId session) implements Local {}

    /** To a leader: append a snapshot marker, at which every replica takes a snapshot. */
    record MarkSnapshot(long request, Index purgesUpTo) implements Local {
        public MarkSnapshot(long request) {
            this(request, Index.ZERO);
        }
    }

    /** To a leader: an operator activates the release that all members run. */
    record Activate(long request) implements Local {}

    /** To a leader: a rewrite changes the marks of a kind of entity (ADR 0094). */
    record MarkKind(long request, KindMarks.Change change) implements Local {}

    /**
     * To the leader of a partition: what the whole group has activated. The partition follows that,
     * and not the reports of its own members.
     *
     * @param behind the nodes of the group that are down, or run another release than this node
     */
    record GroupRelease(int version, int format, TypeShape shape, List<String> behind)
            implements Local {}

    /** To a leader: an operator wants a new epoch. */
    record Promote() implements Local {}

    /** The replica on the leader's node could not write or read. */
    record LocalReplicaFailed(Failure failure) implements Local {}

    /** To a leader: confirm the epoch, and then allow this read. */
    record Read(long request) implements Local {}

    /**
     * To a leader: allow this read by the lease, or confirm the epoch if there is none.
     *
     * @param nowMillis on this process's monotonic clock, read after the read arrived
     * @param wallMillis since the Unix epoch, at the same time
     */
    record LeaseRead(long request, long nowMillis, long wallMillis) implements Local {}

    /**
     * To a leader: defer the commands that follow, until {@link Release} or a time limit (ADR
     * 0068).
     */
    record Hold() implements Local {}

    /** To a leader: decide on the commands that it holds. */
    record Release() implements Local {}

    /** To a leader: release the read lease, so that a successor need not wait for it. */
    record EndLease() implements Local {}

    /** To a replica: its journal was read, and its state machine is empty. */
    record Recovered() implements Local {}

    /** To a replica: the digest that it requested. */
    record FingerprintTaken(Fingerprint fingerprint) implements Local {}

    /**
     * To a replica: the snapshot that it requested is complete and durable.
     *
     * @param needsRoom whether the disk needs the room of the previous snapshot
     */
    record SnapshotWritten(Snapshot snapshot, boolean needsRoom) implements Local {
        public SnapshotWritten(Snapshot snapshot) {
            this(snapshot, false);
        }
    }

    /**
     * To a replica: the store has those chunks of the snapshot.
     *
     * @param known the store knows nothing of the chunks from this number on, because the head that
     *     lists their segments is incomplete
     */
    record ChunksFound(SnapshotId snapshot, ChunkRanges stored, int known) implements Local {
        /** The first chunks of a snapshot without segments. */
        public ChunksFound(SnapshotId snapshot, int stored) {
            this(snapshot, ChunkRanges.first(stored), Integer.MAX_VALUE);
        }
    }

    /** To a replica: that chunk is durable in its store. */
    record ChunkStored(SnapshotId snapshot, int chunk) implements Local {}

    /** To a replica: whether the chunks match the snapshot's digests. */
    record SnapshotChecked(SnapshotId snapshot, Optional<String> flaw) implements Local {}

    /** To a replica: its own snapshot cannot be read. */
    record SnapshotLost(SnapshotId snapshot, String reason) implements Local {}
}
