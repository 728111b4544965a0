package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.dataFormat;
import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.incarnation;
import static io.ringfence.persistence.internal.codec.ValueCodec.index;
import static io.ringfence.persistence.internal.codec.ValueCodec.machineVersion;
import static io.ringfence.persistence.internal.codec.ValueCodec.number;
import static io.ringfence.persistence.internal.codec.ValueCodec.optional;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.replica;
import static io.ringfence.persistence.internal.codec.ValueCodec.require;

import com.google.protobuf.ByteString;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.Gap;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.values.Readmission;
import io.ringfence.protocol.internal.values.SnapshotId;

/** Encodes snapshot metadata, but not chunks, as part of an event, state or message. */
final class SnapshotCodec {
    private SnapshotCodec() {}

    static Proto.LogPosition record(LogPosition position) {
        Proto.LogPosition.Builder record =
                Proto.LogPosition.newBuilder()
                        .setId(proto(position.id()))
                        .setStampMillis(position.stampMillis())
                        .setTotalBytes(position.totalBytes());
        if (position.version() > 0) record.setVersion(machineVersion(position.version()));
        if (position.format() > 0) record.setFormat(dataFormat(position.format()));
        if (position.stepsMillis() > 0) record.getStepsBuilder().setMillis(position.stepsMillis());
        ShapeCodec.record(position.shape()).ifPresent(record::setShape);
        for (Readmission each : position.readmissions()) record.addReadmissions(record(each));
        position.members().ifPresent(named -> record.setMembers(MembersCodec.record(named)));
        for (Gap gap : position.gaps()) {
            record.addGapsBuilder().setAfter(gap.after().value()).setNext(gap.next().value());
        }
        return record.build();
    }

    static LogPosition position(boolean present, Proto.LogPosition p, String field) {
        require(present, field);
        return new LogPosition(
                entryId(p.hasId(), p.getId(), field + "'s entry"),
                number(p.hasStampMillis(), p.getStampMillis(), field + "'s stamp"),
                number(p.hasTotalBytes(), p.getTotalBytes(), field + "'s total size"),
                p.getReadmissionsList().stream().map(SnapshotCodec::readmission).toList(),
                optional(p.hasMembers(), p.getMembers(), MembersCodec::named),
                machineVersion(p.hasVersion(), p.getVersion()),
                p.getGapsList().stream().map(SnapshotCodec::gap).toList(),
                dataFormat(p.hasFormat(), p.getFormat()),
                p.hasSteps() ? stepsMillis(p.getSteps()) : 0,
                ShapeCodec.shape(p.getShape()));
    }

    private static long stepsMillis(Proto.ClockStep p) {
        return number(p.hasMillis(), p.getMillis(), "sum of clock steps");
    }

    private static Gap gap(Proto.Gap p) {
        return new Gap(
                index(p.hasAfter(), p.getAfter(), "index before a gap"),
                index(p.hasNext(), p.getNext(), "index behind a gap"));
    }

    private static Proto.Readmission record(Readmission readmission) {
        return Proto.Readmission.newBuilder()
                .setReplica(readmission.replica().name())
                .setIncarnation(proto(readmission.incarnation()))
                .setAt(proto(readmission.at()))
                .build();
    }

    private static Readmission readmission(Proto.Readmission p) {
        return new Readmission(
                replica(p.hasReplica(), p.getReplica(), "readmitted replica"),
                incarnation(p.hasIncarnation(), p.getIncarnation(), "incarnation"),
                entryId(p.hasAt(), p.getAt(), "readmission's entry"));
    }

    static Proto.Snapshot record(Snapshot snapshot) {
        Proto.Snapshot.Builder record =
                Proto.Snapshot.newBuilder()
                        .setPosition(record(snapshot.position()))
                        .setChain(bytes(snapshot.chain()))
                        .setState(bytes(snapshot.state()))
                        .setStateVersion(snapshot.state().version())
                        .setContent(bytes(snapshot.content()))
                        .setChunks(snapshot.chunks())
                        .setBytes(snapshot.bytes());
        if (snapshot.segmented()) record.setSegmented(true);
        if (snapshot.feedBytes() > 0) record.setFeedBytes(snapshot.feedBytes());
        snapshot.copyOf().ifPresent(origin -> record.setCopyOf(origin.name()));
        return record.build();
    }

    static Snapshot snapshot(boolean present, Proto.Snapshot p) {
        require(present, "snapshot");
        return new Snapshot(
                position(p.hasPosition(), p.getPosition(), "snapshot's position"),
                digest(p.hasChain(), p.getChain(), "snapshot's chain"),
                state(
                        p.hasState(),
                        p.getState(),
                        version(p.hasStateVersion(), p.getStateVersion())),
                digest(p.hasContent(), p.getContent(), "digest of the content"),
                number(p.hasChunks(), p.getChunks(), "number of chunks"),
                number(p.hasBytes(), p.getBytes(), "snapshot's size"),
                p.getSegmented(),
                p.getFeedBytes(),
                optional(p.hasCopyOf(), p.getCopyOf(), r -> replica(true, r, "snapshot's origin")));
    }

    static Proto.SnapshotId record(SnapshotId id) {
        return Proto.SnapshotId.newBuilder()
                .setAt(proto(id.at()))
                .setContent(bytes(id.content()))
                .build();
    }

    static SnapshotId id(boolean present, Proto.SnapshotId p) {
        require(present, "snapshot");
        return new SnapshotId(
                entryId(p.hasAt(), p.getAt(), "snapshot's entry"),
                digest(p.hasContent(), p.getContent(), "digest of the content"));
    }

    static Proto.Fingerprint record(Fingerprint fingerprint) {
        return Proto.Fingerprint.newBuilder()
                .setAt(proto(fingerprint.at()))
                .setChain(bytes(fingerprint.chain()))
                .setState(bytes(fingerprint.state()))
                .setStateVersion(fingerprint.state().version())
                .build();
    }

    static Fingerprint fingerprint(Proto.Fingerprint p) {
        return new Fingerprint(
                entryId(p.hasAt(), p.getAt(), "fingerprint's entry"),
                digest(p.hasChain(), p.getChain(), "fingerprint's chain"),
                state(
                        p.hasState(),
                        p.getState(),
                        version(p.hasStateVersion(), p.getStateVersion())));
    }

    /** A count or a position, at least 0. */
    static int count(boolean present, int value, String field) {
        require(present, field);
        if (value < 0) throw new IllegalArgumentException("the " + field + " is out of range");
        return value;
    }

    private static ByteString bytes(Digest digest) {
        return ByteString.copyFrom(digest.toByteArray());
    }

    private static Digest digest(boolean present, ByteString bytes, String field) {
        require(present, field);
        return Digest.of(bytes.toByteArray());
    }

    private static int version(boolean present, int value) {
        return count(present, value, "version of the state");
    }

    private static Digest state(boolean present, ByteString bytes, int version) {
        require(present, "digest of the state");
        return Digest.of(version, bytes.toByteArray());
    }
}
