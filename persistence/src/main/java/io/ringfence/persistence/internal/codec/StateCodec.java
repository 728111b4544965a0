package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.founding;
import static io.ringfence.persistence.internal.codec.ValueCodec.incarnation;
import static io.ringfence.persistence.internal.codec.ValueCodec.index;
import static io.ringfence.persistence.internal.codec.ValueCodec.leader;
import static io.ringfence.persistence.internal.codec.ValueCodec.optional;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.replica;
import static io.ringfence.persistence.internal.codec.ValueCodec.require;
import static io.ringfence.persistence.internal.codec.ValueCodec.term;

import io.ringfence.persistence.proto.Proto;
import io.ringfence.persistence.proto.Proto.StateRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Checkpoint;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.Optional;

/**
 * Encodes the persistent state of a replica for Akka's snapshot table, with a checksum. {@link
 * FormatVersion} explains the versions.
 */
public final class StateCodec {
    public static final String FORMAT = "S1";
    public static final String FORMAT_2 = "S2";
    public static final String FORMAT_3 = "S3";
    public static final String FORMAT_4 = "S4";

    /** Checkpoints, version 5. Earlier builds cannot replay the events after one. */
    public static final String FORMAT_5 = "S5";

    public static final String FORMAT_6 = "S6";
    public static final String FORMAT_7 = "S7";

    private static final String CHECKPOINT = FORMAT_5 + ":Checkpoint";

    private static final String MANIFEST = FORMAT + ":FollowerState";

    private StateCodec() {}

    public static String manifest(ReplicaState state) {
        return FormatVersion.manifest(MANIFEST, FormatVersion.of(state));
    }

    /** The manifest of a {@link Checkpoint}, whose bytes are those of its state. */
    public static String checkpointManifest(ReplicaState state) {
        int version = Math.max(FormatVersion.OF_CHECKPOINTS, FormatVersion.of(state));
        return FormatVersion.manifest(CHECKPOINT, version);
    }

    /** May be called on any thread: a state is immutable. */
    public static byte[] encode(ReplicaState state) {
        return Checksummed.seal(record(state));
    }

    /** Throws {@link CorruptRecord} if the checksum or the state is invalid. */
    public static ReplicaState decode(byte[] bytes) {
        Checksummed.check(MANIFEST, bytes);
        return RecordDecoder.decode(
                MANIFEST, StateRecord.parser(), bytes, Checksummed.BYTES, record -> state(record));
    }

    /** Like {@link #decode(byte[])}. Also throws when the manifest names another kind. */
    public static ReplicaState decode(String manifest, byte[] bytes) {
        ReplicaState state = decode(bytes);
        boolean checkpoint = manifest.equals(checkpointManifest(state));
        if (!checkpoint) RecordDecoder.checkManifest(manifest, manifest(state));
        return state;
    }

    private static StateRecord record(ReplicaState s) {
        StateRecord.Builder record =
                StateRecord.newBuilder()
                        .setReplica(s.replica().name())
                        .setCureStarted(s.recovery().started())
                        .setTerm(s.term().value())
                        .setBase(proto(s.log().base()))
                        .setCommitIndex(s.commitIndex().value());
        s.incarnation().ifPresent(i -> record.setIncarnation(proto(i)));
        s.founding().ifPresent(f -> record.setFounding(proto(f)));
        s.admitted().ifPresent(i -> record.setAdmitted(proto(i)));
        if (!s.since().equals(EntryId.ZERO)) record.setSince(proto(s.since()));
        s.recovery().quarantine().ifPresent(record::setQuarantine);
        if (s.recovery().keeps()) record.setKeeps(true);
        s.vote().ifPresent(v -> record.setVote(proto(v)));
        KeptSnapshots kept = s.snapshots();
        kept.newest().ifPresent(one -> record.setSnapshot(SnapshotCodec.record(one)));
        kept.before().ifPresent(one -> record.setSnapshotBefore(SnapshotCodec.record(one)));
        kept.refused().ifPresent(one -> record.setSnapshotRefused(SnapshotCodec.record(one)));
        Log log = s.log();
        if (!log.base().equals(EntryId.ZERO)) record.setOrigin(SnapshotCodec.record(log.origin()));
        record.addAllEntries(
                EntryCodec.encodeAll(log.range(log.base().index().next(), log.lastId().index())));
        return record.build();
    }

    private static ReplicaState state(StateRecord p) {
        require(p.hasCureStarted(), "progress of the rebuild");
        return new ReplicaState(
                replica(p.hasReplica(), p.getReplica(), "replica"),
                optional(
                        p.hasIncarnation(),
                        p.getIncarnation(),
                        i -> incarnation(true, i, "incarnation")),
                optional(p.hasFounding(), p.getFounding(), f -> founding(true, f)),
                optional(
                        p.hasAdmitted(),
                        p.getAdmitted(),
                        i -> incarnation(true, i, "admitted incarnation")),
                p.hasSince()
                        ? entryId(true, p.getSince(), "entry since which it is a member")
                        : EntryId.ZERO,
                new ReplicaState.Recovery(
                        p.hasQuarantine() ? Optional.of(p.getQuarantine()) : Optional.empty(),
                        p.getCureStarted(),
                        p.getKeeps()),
                term(p.hasTerm(), p.getTerm(), "term"),
                optional(p.hasVote(), p.getVote(), v -> leader(true, v, "vote")),
                log(p),
                index(p.hasCommitIndex(), p.getCommitIndex(), "commit index"),
                kept(p));
    }

    /** Older releases wrote only the newest snapshot. */
    private static KeptSnapshots kept(StateRecord p) {
        return new KeptSnapshots(
                snapshot(p.hasSnapshot(), p.getSnapshot()),
                snapshot(p.hasSnapshotBefore(), p.getSnapshotBefore()),
                snapshot(p.hasSnapshotRefused(), p.getSnapshotRefused()));
    }

    private static Optional<Snapshot> snapshot(boolean present, Proto.Snapshot p) {
        return optional(present, p, one -> SnapshotCodec.snapshot(true, one));
    }

    private static Log log(StateRecord p) {
        EntryId base = entryId(p.hasBase(), p.getBase(), "log's base");
        boolean compacted = !base.equals(EntryId.ZERO);
        LogPosition origin =
                compacted || p.hasOrigin()
                        ? SnapshotCodec.position(p.hasOrigin(), p.getOrigin(), "log's origin")
                        : LogPosition.ZERO;
        if (!origin.id().equals(base)) {
            throw new IllegalArgumentException(
                    "the log begins after " + base + ", and after " + origin.id());
        }
        return Log.after(origin).append(EntryCodec.decodeAll(base, p.getEntriesList()));
    }
}
