package io.ringfence.internal.replica.context;

import io.ringfence.ClockStatus;
import io.ringfence.EffectsStatus;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.internal.replica.message.ReplicaView;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.leader.ClockReport;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Turns a replica's internal state into the public {@link ReplicaStatus}. */
public final class ReplicaStatusMapper {

    private static final int DIGEST_DIGITS = 12;

    /** A status has to fit into one message. */
    private static final int LATER_NAMES_MAX = 32;

    private final GroupContext shared;
    private final String node;
    private final ThisProcess process;

    public ReplicaStatusMapper(GroupContext shared, String node, ThisProcess process) {
        this.shared = shared;
        this.node = node;
        this.process = process;
    }

    public ReplicaStatus status(ReplicaView view) {
        ReplicaState s = view.state();
        VolatileState volatileState = view.volatileState();
        return new ReplicaStatus(
                node,
                shared.group(),
                s.founding().map(f -> f.group().toString()),
                s.replica().name(),
                role(s, volatileState, shared.published()).label(),
                s.term().value(),
                s.vote().map(LeaderId::toString),
                s.log().lastId(),
                s.commitIndex().max(volatileState.commitIndex()).value(),
                view.applied().index().value(),
                s.snapshot().map(Snapshot::at).orElse(EntryId.ZERO),
                s.log().base().index().next().value(),
                shortened(view.chain()),
                volatileState.resync(),
                s.recovery().quarantine(),
                shared.published().serving(),
                view.leader(),
                shared.published().phase().map(LeaderPhase::name),
                view.discarded(),
                view.fenced(),
                shared.published().lastFailover(),
                true,
                0,
                s.founding().map(founding -> members(s, founding)),
                Optional.of(process.status()),
                Optional.of(versions(s, volatileState)),
                shared.published().snapshotFailure(),
                effects(),
                shared.published().clocks(shared.clock().moment()).map(this::clock));
    }

    private ClockStatus clock(ClockReport report) {
        Map<String, Long> differences = new TreeMap<>();
        report.differenceMillis()
                .forEach((replica, millis) -> differences.put(replica.name(), millis));
        return new ClockStatus(
                report.timeMillis(),
                report.agreedMillis(),
                differences,
                shared.published().clockWarnings());
    }

    private Optional<EffectsStatus> effects() {
        boolean used = shared.effects().areUsed() || shared.effects().wereUsed();
        List<EffectsStatus.OverdueTask> tasks = shared.published().overdueTasks().status();
        if (!used && tasks.isEmpty()) return Optional.empty();
        EffectsStatus own = shared.effects().status();
        return Optional.of(
                new EffectsStatus(own.timers(), own.timersLateMillis(), own.outboxes(), tasks));
    }

    private VersionStatus versions(ReplicaState s, VolatileState volatileState) {
        Program own = shared.types().program(false);
        return new VersionStatus(
                own.version(),
                s.log().version(),
                s.log().origin().version(),
                volatileState.halted(),
                own.format(),
                s.log().format(),
                own.shape().id(),
                s.log().shape().id(),
                own.manual(),
                shared.types().isRolledBack(),
                shared.types().laterNames().stream().limit(LATER_NAMES_MAX).toList(),
                shared.types().refusedEntities());
    }

    private static NamedMembers members(ReplicaState s, Founding founding) {
        EntryId at =
                s.log()
                        .memberHistory()
                        .namedMembers(founding)
                        .map(NamedMembers::at)
                        .orElse(EntryId.ZERO);
        return new NamedMembers(s.log().memberHistory().members(founding), at);
    }

    /** A prefix that is long enough to compare digests by eye. */
    private static String shortened(Digest digest) {
        return digest.hex().substring(0, Math.min(DIGEST_DIGITS, digest.hex().length()));
    }

    public ReplicaStatus withAge(ReplicaStatus s, long ageMillis) {
        return with(s, s.reachable(), ageMillis);
    }

    public ReplicaStatus unreachable(ReplicaStatus s) {
        return with(s, false, s.ageMillis());
    }

    private static ReplicaStatus with(ReplicaStatus s, boolean reachable, long ageMillis) {
        return new ReplicaStatus(
                s.node(),
                s.group(),
                s.groupId(),
                s.replica(),
                s.role(),
                s.term(),
                s.vote(),
                s.last(),
                s.commitIndex(),
                s.appliedIndex(),
                s.snapshot(),
                s.retainedFrom(),
                s.digest(),
                s.resync(),
                s.quarantine(),
                s.serving(),
                s.leader(),
                s.phase(),
                s.discarded(),
                s.fenced(),
                s.lastFailover(),
                reachable,
                ageMillis,
                s.members(),
                s.process(),
                s.versions(),
                s.snapshotFailure(),
                s.effects(),
                s.clock());
    }

    /** The status of a replica that has never reported to this node. */
    public ReplicaStatus unknown(ReplicaId replica) {
        return unknown(replica.equals(shared.replica()) ? node : "", shared.group(), replica);
    }

    /** {@code node} is empty if that is unknown too. */
    public static ReplicaStatus unknown(String node, String group, ReplicaId replica) {
        return new ReplicaStatus(
                node,
                group,
                /* groupId= */ Optional.empty(),
                replica.name(),
                ReplicaRole.UNKNOWN.label(),
                /* term= */ 0,
                /* vote= */ Optional.empty(),
                /* last= */ EntryId.ZERO,
                /* commitIndex= */ 0,
                /* appliedIndex= */ 0,
                /* snapshot= */ EntryId.ZERO,
                /* retainedFrom= */ 1,
                /* digest= */ "",
                /* resync= */ Optional.empty(),
                /* quarantine= */ Optional.empty(),
                new ServingState.NotServing("not heard from"),
                /* leader= */ Optional.empty(),
                /* phase= */ Optional.empty(),
                /* discarded= */ 0,
                /* fenced= */ 0,
                /* lastFailover= */ Optional.empty(),
                /* reachable= */ false,
                /* ageMillis= */ -1,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public static ReplicaRole role(
            ReplicaState s, VolatileState volatileState, PublishedState published) {
        Standing.Kind kind = s.standing().kind();
        if (kind == Standing.Kind.UNFOUNDED) return ReplicaRole.UNINITIALIZED;
        if (kind == Standing.Kind.RECOVERING) {
            return s.recovery().quarantine().isPresent()
                    ? ReplicaRole.QUARANTINED
                    : ReplicaRole.RECOVERING;
        }
        boolean leads = published.phase().filter(LeaderPhase::replicates).isPresent();
        if (leads) return ReplicaRole.LEADER;
        if (KnownMembers.removal(s, volatileState).isPresent()) return ReplicaRole.REMOVED;
        return s.log().memberHistory().voter(s.founding().orElseThrow(), s.replica()).isPresent()
                ? ReplicaRole.FOLLOWER
                : ReplicaRole.LEARNER;
    }
}
