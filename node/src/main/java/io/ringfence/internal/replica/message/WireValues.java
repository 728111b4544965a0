package io.ringfence.internal.replica.message;

import akka.actor.AddressFromURIString;
import akka.cluster.UniqueAddress;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.ClockStatus;
import io.ringfence.EffectsStatus;
import io.ringfence.Failover;
import io.ringfence.HeapStatus;
import io.ringfence.ProcessStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.SnapshotFailure;
import io.ringfence.VersionStatus;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.proto.WireProto;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.persistence.internal.codec.MembersCodec;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts the values in messages between nodes to Protocol Buffers and back. */
final class WireValues {
    private WireValues() {}

    static WireProto.Reported record(StatusMessage.Reported m) {
        WireProto.Reported.Builder record = record(m.status()).toBuilder();
        m.newest().map(WireValues::record).ifPresent(record::setNewest);
        return record.build();
    }

    private static WireProto.NewestSnapshot record(StatusMessage.Newest newest) {
        return WireProto.NewestSnapshot.newBuilder()
                .setAt(ProtoValues.record(newest.id().at()))
                .setContent(ByteString.copyFrom(newest.id().content().toByteArray()))
                .setWitness(newest.witness().name())
                .build();
    }

    static StatusMessage.Reported reported(WireProto.Reported r) {
        return new StatusMessage.Reported(
                status(r), r.hasNewest() ? Optional.of(newest(r.getNewest())) : Optional.empty());
    }

    private static StatusMessage.Newest newest(WireProto.NewestSnapshot r) {
        Digest content = Digest.of(r.getContent().toByteArray());
        return new StatusMessage.Newest(
                new SnapshotId(ProtoValues.entryId(r.getAt()), content),
                ReplicaId.of(r.getWitness()));
    }

    private static WireProto.Reported record(ReplicaStatus s) {
        WireProto.Reported.Builder record =
                WireProto.Reported.newBuilder()
                        .setNode(s.node())
                        .setGroup(s.group())
                        .setReplica(s.replica())
                        .setRole(s.role())
                        .setTerm(s.term())
                        .setLast(ProtoValues.record(s.last()))
                        .setCommitIndex(s.commitIndex())
                        .setAppliedIndex(s.appliedIndex())
                        .setSnapshot(ProtoValues.record(s.snapshot()))
                        .setRetainedFrom(s.retainedFrom())
                        .setDigest(s.digest())
                        .setServing(WatchFormat.record(s.serving()))
                        .setDiscarded(s.discarded())
                        .setFenced(s.fenced())
                        .setReachable(s.reachable())
                        .setAgeMillis(s.ageMillis());
        s.groupId().ifPresent(record::setGroupId);
        s.vote().ifPresent(record::setVote);
        s.resync().ifPresent(resync -> record.setResync(record(resync)));
        s.quarantine().ifPresent(record::setQuarantine);
        s.leader().ifPresent(record::setLeader);
        s.phase().ifPresent(record::setPhase);
        s.lastFailover().ifPresent(failover -> record.setLastFailover(record(failover)));
        s.members()
                .ifPresent(
                        named ->
                                record.setMembers(
                                                UnsafeByteOperations.unsafeWrap(
                                                        MembersCodec.encode(named.members())))
                                        .setMembersAt(ProtoValues.record(named.at())));
        s.process().ifPresent(process -> record.setProcess(record(process)));
        s.versions().ifPresent(versions -> record.setVersions(record(versions)));
        s.snapshotFailure().ifPresent(failure -> record.setSnapshotFailure(record(failure)));
        s.effects().ifPresent(effects -> record.setEffects(record(effects)));
        s.clock().ifPresent(clock -> record.setClock(record(clock)));
        return record.build();
    }

    private static ReplicaStatus status(WireProto.Reported r) {
        return new ReplicaStatus(
                r.getNode(),
                r.getGroup(),
                optional(r.hasGroupId(), r.getGroupId()),
                r.getReplica(),
                r.getRole(),
                r.getTerm(),
                optional(r.hasVote(), r.getVote()),
                ProtoValues.entryId(r.getLast()),
                r.getCommitIndex(),
                r.getAppliedIndex(),
                ProtoValues.entryId(r.getSnapshot()),
                r.getRetainedFrom(),
                r.getDigest(),
                r.hasResync() ? Optional.of(resync(r.getResync())) : Optional.empty(),
                optional(r.hasQuarantine(), r.getQuarantine()),
                WatchFormat.state(r.getServing()),
                optional(r.hasLeader(), r.getLeader()),
                optional(r.hasPhase(), r.getPhase()),
                r.getDiscarded(),
                r.getFenced(),
                r.hasLastFailover() ? Optional.of(failover(r.getLastFailover())) : Optional.empty(),
                r.getReachable(),
                r.getAgeMillis(),
                r.hasMembers() ? Optional.of(members(r)) : Optional.empty(),
                r.hasProcess() ? Optional.of(process(r.getProcess())) : Optional.empty(),
                r.hasVersions() ? Optional.of(versions(r.getVersions())) : Optional.empty(),
                r.hasSnapshotFailure()
                        ? Optional.of(snapshotFailure(r.getSnapshotFailure()))
                        : Optional.empty(),
                r.hasEffects() ? Optional.of(effects(r.getEffects())) : Optional.empty(),
                r.hasClock() ? Optional.of(clock(r.getClock())) : Optional.empty());
    }

    private static WireProto.Clocks record(ClockStatus s) {
        return WireProto.Clocks.newBuilder()
                .setTimeMillis(s.timeMillis())
                .setAgreedMillis(s.agreedMillis())
                .putAllDifferenceMillis(s.differenceMillis())
                .addAllWarnings(s.warnings())
                .build();
    }

    private static ClockStatus clock(WireProto.Clocks r) {
        return new ClockStatus(
                r.getTimeMillis(),
                r.getAgreedMillis(),
                r.getDifferenceMillisMap(),
                r.getWarningsList());
    }

    private static WireProto.Effects record(EffectsStatus s) {
        WireProto.Effects.Builder record =
                WireProto.Effects.newBuilder()
                        .setTimers(s.timers())
                        .setTimersLateMillis(s.timersLateMillis());
        for (OutboxStatus each : s.outboxes()) {
            WireProto.Outbox.Builder outbox =
                    record.addOutboxesBuilder()
                            .setName(each.name())
                            .setEvents(each.events())
                            .setBytes(each.bytes())
                            .setAgeMillis(each.ageMillis())
                            .setHandled(each.handled())
                            .setFailures(each.failures())
                            .setDeadLetters(each.deadLetters())
                            .setRefusedRows(each.refusedRows());
            each.oldest().ifPresent(id -> outbox.setOldest(ProtoValues.record(id)));
            each.lastError().ifPresent(outbox::setLastError);
            each.oldestPosition().ifPresent(outbox::setOldestPosition);
            each.stopped().ifPresent(outbox::setStopped);
            each.refilled().ifPresent(outbox::setRefilled);
            each.call().ifPresent(c -> outbox.setCall(call(c.subject(), c.ageMillis(), c.slow())));
        }
        s.overdueTasks().forEach(t -> record.addOverdueTasks(call(t.name(), t.ageMillis(), true)));
        return record.build();
    }

    private static WireProto.Call call(String subject, long ageMillis, boolean slow) {
        return WireProto.Call.newBuilder()
                .setSubject(subject)
                .setAgeMillis(ageMillis)
                .setSlow(slow)
                .build();
    }

    private static OutboxStatus.Call call(WireProto.Call r) {
        return new OutboxStatus.Call(r.getSubject(), r.getAgeMillis(), r.getSlow());
    }

    private static EffectsStatus effects(WireProto.Effects r) {
        return new EffectsStatus(
                r.getTimers(),
                r.getTimersLateMillis(),
                r.getOutboxesList().stream().map(WireValues::outbox).toList(),
                r.getOverdueTasksList().stream()
                        .map(t -> new EffectsStatus.OverdueTask(t.getSubject(), t.getAgeMillis()))
                        .toList());
    }

    private static OutboxStatus outbox(WireProto.Outbox r) {
        return new OutboxStatus(
                r.getName(),
                r.getEvents(),
                r.getBytes(),
                r.hasOldest() ? Optional.of(ProtoValues.entryId(r.getOldest())) : Optional.empty(),
                r.getAgeMillis(),
                r.getHandled(),
                r.getFailures(),
                optional(r.hasLastError(), r.getLastError()),
                r.hasOldestPosition() ? Optional.of(r.getOldestPosition()) : Optional.empty(),
                optional(r.hasStopped(), r.getStopped()),
                r.hasCall() ? Optional.of(call(r.getCall())) : Optional.empty(),
                r.getDeadLetters(),
                r.hasRefilled() ? Optional.of(r.getRefilled()) : Optional.empty(),
                r.getRefusedRows());
    }

    private static WireProto.SnapshotFailure record(SnapshotFailure failure) {
        return WireProto.SnapshotFailure.newBuilder()
                .setAt(ProtoValues.record(failure.at()))
                .setReason(failure.reason())
                .build();
    }

    private static SnapshotFailure snapshotFailure(WireProto.SnapshotFailure r) {
        return new SnapshotFailure(ProtoValues.entryId(r.getAt()), r.getReason());
    }

    private static WireProto.Versions record(VersionStatus s) {
        WireProto.Versions.Builder record =
                WireProto.Versions.newBuilder()
                        .setKnown(s.known())
                        .setVersion(s.version())
                        .setOldest(s.oldest())
                        .setKnownFormat(s.knownFormat())
                        .setFormat(s.format())
                        .setKnownShape(s.knownShape())
                        .setShape(s.shape())
                        .setManual(s.manual())
                        .setRolledBack(s.rolledBack())
                        .addAllLaterNames(s.laterNames())
                        .addAllRefusedEntities(s.refusedEntities());
        s.halted().ifPresent(record::setHalted);
        return record.build();
    }

    private static VersionStatus versions(WireProto.Versions r) {
        return new VersionStatus(
                r.getKnown(),
                r.getVersion(),
                r.getOldest(),
                optional(r.hasHalted(), r.getHalted()),
                r.getKnownFormat(),
                r.getFormat(),
                r.getKnownShape(),
                r.getShape(),
                r.getManual(),
                r.getRolledBack(),
                List.copyOf(r.getLaterNamesList()),
                List.copyOf(r.getRefusedEntitiesList()));
    }

    private static NamedMembers members(WireProto.Reported r) {
        return new NamedMembers(
                MembersCodec.decode(r.getMembers().toByteArray()),
                ProtoValues.entryId(r.getMembersAt()));
    }

    private static WireProto.Process record(ProcessStatus s) {
        WireProto.Process.Builder record =
                WireProto.Process.newBuilder()
                        .setVersion(s.version())
                        .setUptimeMillis(s.uptimeMillis())
                        .setHeapBytes(s.heapBytes())
                        .setHeapMaxBytes(s.heapMaxBytes())
                        .setDiskFreeBytes(s.diskFreeBytes())
                        .setDiskBytes(s.diskBytes())
                        .setDiskLevel(s.diskLevel());
        s.page().ifPresent(record::setPage);
        s.heap().ifPresent(heap -> record.setHeap(record(heap)));
        return record.build();
    }

    private static WireProto.LiveHeap record(HeapStatus s) {
        return WireProto.LiveHeap.newBuilder()
                .setLevel(s.level())
                .setLiveBytes(s.liveBytes())
                .setMaxBytes(s.maxBytes())
                .setFullBytes(s.fullBytes())
                .build();
    }

    private static HeapStatus heap(WireProto.LiveHeap r) {
        return new HeapStatus(r.getLevel(), r.getLiveBytes(), r.getMaxBytes(), r.getFullBytes());
    }

    private static ProcessStatus process(WireProto.Process r) {
        return new ProcessStatus(
                r.getVersion(),
                r.getUptimeMillis(),
                r.getHeapBytes(),
                r.getHeapMaxBytes(),
                r.getDiskFreeBytes(),
                r.getDiskBytes(),
                optional(r.hasPage(), r.getPage()),
                r.hasHeap() ? Optional.of(heap(r.getHeap())) : Optional.empty(),
                r.getDiskLevel());
    }

    private static WireProto.Failover record(Failover failover) {
        WireProto.Failover.Builder record =
                WireProto.Failover.newBuilder()
                        .setLost(failover.lost())
                        .setEpoch(failover.epoch())
                        .setServedAtMillis(failover.servedAtMillis());
        failover.millis()
                .forEach(
                        (phase, millis) ->
                                record.addEndsBuilder().setPhase(phase.name()).setMillis(millis));
        return record.build();
    }

    private static Failover failover(WireProto.Failover r) {
        Map<Failover.Phase, Long> millis = new EnumMap<>(Failover.Phase.class);
        for (WireProto.PhaseEnd end : r.getEndsList()) {
            for (Failover.Phase phase : Failover.Phase.values()) {
                if (phase.name().equals(end.getPhase())) millis.put(phase, end.getMillis());
            }
        }
        return new Failover(r.getLost(), r.getEpoch(), millis, r.getServedAtMillis());
    }

    private static WireProto.Resync record(Resync resync) {
        return WireProto.Resync.newBuilder()
                .setSnapshot(ProtoValues.record(resync.snapshot()))
                .setSource(resync.source().name())
                .setStoredBytes(resync.storedBytes())
                .setBytes(resync.bytes())
                .build();
    }

    private static Resync resync(WireProto.Resync r) {
        return new Resync(
                ProtoValues.entryId(r.getSnapshot()),
                ReplicaId.of(r.getSource()),
                r.getStoredBytes(),
                r.getBytes());
    }

    static WireProto.Unreached record(UnreachableReport m) {
        WireProto.Unreached.Builder record = WireProto.Unreached.newBuilder().setAt(record(m.at()));
        m.members().forEach(member -> record.addMembers(record(member)));
        return record.build();
    }

    static UnreachableReport unreached(WireProto.Unreached r) {
        ProtoValues.present(r.hasAt());
        List<UniqueAddress> members = r.getMembersList().stream().map(WireValues::member).toList();
        return new UnreachableReport(member(r.getAt()), members);
    }

    static WireProto.MakeRoom record(LeaderManagerMessage.YieldLeadership m) {
        return WireProto.MakeRoom.newBuilder()
                .setAt(record(m.at()))
                .setSuccessor(m.successor().name())
                .build();
    }

    static LeaderManagerMessage.YieldLeadership yieldLeadership(WireProto.MakeRoom r) {
        ProtoValues.present(r.hasAt() && r.hasSuccessor());
        return new LeaderManagerMessage.YieldLeadership(
                member(r.getAt()), ReplicaId.of(r.getSuccessor()));
    }

    static WireProto.TakeOver record(LeaderManagerMessage.TakeOver m) {
        return WireProto.TakeOver.newBuilder()
                .setReplica(m.from().replica().name())
                .setLeader(m.from().name())
                .build();
    }

    static LeaderManagerMessage.TakeOver takeOver(WireProto.TakeOver r) {
        ProtoValues.present(r.hasReplica() && r.hasLeader());
        return new LeaderManagerMessage.TakeOver(
                new LeaderId(ReplicaId.of(r.getReplica()), r.getLeader()));
    }

    private static WireProto.Member record(UniqueAddress member) {
        return WireProto.Member.newBuilder()
                .setAddress(member.address().toString())
                .setUid(member.longUid())
                .build();
    }

    private static UniqueAddress member(WireProto.Member r) {
        ProtoValues.present(r.hasAddress() && r.hasUid());
        return UniqueAddress.apply(AddressFromURIString.parse(r.getAddress()), r.getUid());
    }

    private static Optional<String> optional(boolean present, String text) {
        return present ? Optional.of(text) : Optional.empty();
    }
}
