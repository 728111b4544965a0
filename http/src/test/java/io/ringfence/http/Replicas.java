package io.ringfence.http;

import io.ringfence.ClockStatus;
import io.ringfence.EffectsStatus;
import io.ringfence.Failover;
import io.ringfence.HeapStatus;
import io.ringfence.ProcessStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.SnapshotFailure;
import io.ringfence.VersionStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Replica statuses of a group in epoch 5, as a node reports them. */
public final class Replicas {
    private static final ServingState SERVING = new ServingState.Serving(Term.of(5));
    private static final String DIGEST = "9f31c2a07be4";

    private static final EntryId ZERO = EntryId.ZERO;
    private static final Members MEMBERS =
            new Members(voters("r1", "r2", "r3"), new TreeMap<>(), new TreeMap<>());

    private String role = "follower";
    private long last = 1_200;
    private String digest = DIGEST;
    private Optional<Resync> resync = Optional.empty();
    private Optional<String> quarantine = Optional.empty();
    private ServingState serving = SERVING;
    private Optional<String> phase = Optional.empty();
    private Optional<Failover> failover = Optional.empty();
    private Optional<SnapshotFailure> snapshotFailure = Optional.empty();
    private Optional<ClockStatus> clock = Optional.empty();
    private Optional<VersionStatus> versions = Optional.empty();
    private boolean reachable = true;
    private long ageMillis;

    private Replicas() {}

    public static ReplicaStatus follower(String replica) {
        return new Replicas().as(replica);
    }

    public static ReplicaStatus leader(String replica, Optional<Failover> failover) {
        Replicas leader = new Replicas();
        leader.role = "leader";
        leader.phase = Optional.of("SERVING");
        leader.failover = failover;
        return leader.as(replica);
    }

    /** A replica on a reachable node, whose status has the given age. */
    public static ReplicaStatus answering(String replica, long ageMillis) {
        Replicas slow = new Replicas();
        slow.ageMillis = ageMillis;
        return slow.as(replica);
    }

    /** An unreachable replica that lags by 200 entries. */
    public static ReplicaStatus unreachable(String replica, long ageMillis) {
        Replicas away = new Replicas();
        away.last = 1_000;
        away.reachable = false;
        away.ageMillis = ageMillis;
        return away.as(replica);
    }

    /** The leader of the previous epoch. */
    public static ReplicaStatus lostLeader(String replica) {
        Replicas lost = new Replicas();
        lost.role = "leader";
        lost.phase = Optional.of("SERVING");
        lost.reachable = false;
        lost.ageMillis = 9_000;
        return lost.as(replica);
    }

    /** A learner that lags by 1,100 entries. */
    public static ReplicaStatus learner(String replica) {
        Replicas learner = new Replicas();
        learner.role = "learner";
        learner.last = 100;
        return learner.as(replica);
    }

    public static ReplicaStatus patient(
            String replica, String damage, long storedBytes, long bytes) {
        Replicas patient = new Replicas();
        patient.role = "quarantined";
        patient.last = 0;
        patient.digest = "";
        patient.quarantine = Optional.of(damage);
        patient.resync =
                Optional.of(
                        new Resync(EntryId.of(5, 1_000), ReplicaId.of("r1"), storedBytes, bytes));
        return patient.as(replica);
    }

    public static ReplicaStatus halted(String replica, String reason) {
        Replicas stuck = new Replicas();
        stuck.versions =
                Optional.of(
                        new VersionStatus(
                                1,
                                1,
                                1,
                                Optional.of(reason),
                                0,
                                0,
                                "",
                                "",
                                false,
                                false,
                                List.of(),
                                List.of()));
        return stuck.as(replica);
    }

    public static ReplicaStatus running(String replica, VersionStatus versions) {
        Replicas node = new Replicas();
        node.versions = Optional.of(versions);
        return node.as(replica);
    }

    public static ReplicaStatus failingSnapshots(String replica, String reason) {
        Replicas failing = new Replicas();
        failing.snapshotFailure = Optional.of(new SnapshotFailure(EntryId.of(5, 1_100), reason));
        return failing.as(replica);
    }

    static ReplicaStatus diverged(String replica) {
        Replicas diverged = new Replicas();
        diverged.digest = "000000000000";
        return diverged.as(replica);
    }

    static ReplicaStatus searching(String replica, String reason) {
        Replicas searching = new Replicas();
        searching.serving = new ServingState.NotServing(reason);
        searching.phase = Optional.of("PROBING");
        return searching.as(replica);
    }

    public static ReplicaStatus unknown(String replica) {
        Replicas unknown = new Replicas();
        unknown.role = "unknown";
        unknown.last = 0;
        unknown.digest = "";
        unknown.reachable = false;
        unknown.ageMillis = -1;
        return unknown.as(replica);
    }

    /** A leader whose status has those clocks. */
    public static ReplicaStatus leader(String replica, ClockStatus clock) {
        Replicas leader = new Replicas();
        leader.role = "leader";
        leader.clock = Optional.of(clock);
        return leader.as(replica);
    }

    private ReplicaStatus as(String replica) {
        return new ReplicaStatus(
                "akka://ringfence@10.0.0.1:25520",
                "registry",
                Optional.of("registry-1"),
                replica,
                role,
                5,
                Optional.of("r2-1tc1cc6w7mi4f"),
                last == 0 ? EntryId.ZERO : EntryId.of(5, last),
                last,
                last,
                last == 0 ? EntryId.ZERO : EntryId.of(5, 1_000),
                1,
                digest,
                resync,
                quarantine,
                serving,
                Optional.of("r2"),
                phase,
                0,
                0,
                failover,
                reachable,
                ageMillis,
                ageMillis < 0 ? Optional.empty() : Optional.of(new NamedMembers(MEMBERS, ZERO)),
                ageMillis < 0 ? Optional.empty() : Optional.of(process(replica)),
                versions,
                snapshotFailure,
                Optional.empty(),
                clock);
    }

    private static ProcessStatus process(String replica) {
        return new ProcessStatus(
                "0.1.0",
                93_600_000,
                180 << 20,
                512 << 20,
                40L << 30,
                100L << 30,
                Optional.of("http://" + replica + ".example:8081/"),
                Optional.empty(),
                0);
    }

    /** The replicas after a membership change. */
    public static List<ReplicaStatus> among(Members members, ReplicaStatus... replicas) {
        NamedMembers named = new NamedMembers(members, EntryId.of(5, 1_100));
        return Stream.of(replicas).map(each -> among(named, each)).toList();
    }

    private static ReplicaStatus among(NamedMembers named, ReplicaStatus s) {
        return with(s, Optional.of(named), s.process(), s.effects());
    }

    /** With a heap of 512 MiB, of which that share is live. */
    public static ReplicaStatus withHeap(ReplicaStatus s, int level, int percent) {
        long max = 512 << 20;
        HeapStatus heap = new HeapStatus(level, max * percent / 100, max, max * 70 / 100);
        ProcessStatus process =
                new ProcessStatus(
                        "0.1.0", 1, max, max, 0, 0, Optional.empty(), Optional.of(heap), 0);
        return with(s, s.members(), Optional.of(process), s.effects());
    }

    public static ReplicaStatus withDisk(ReplicaStatus s, int level) {
        ProcessStatus process =
                new ProcessStatus("", 0, 0, 0, 0, 0, Optional.empty(), Optional.empty(), level);
        return with(s, s.members(), Optional.of(process), s.effects());
    }

    static ReplicaStatus withPage(ReplicaStatus s, String page) {
        ProcessStatus process =
                new ProcessStatus("", 0, 0, 0, 0, 0, Optional.of(page), Optional.empty(), 0);
        return with(s, s.members(), Optional.of(process), s.effects());
    }

    private static ReplicaStatus with(
            ReplicaStatus s,
            Optional<NamedMembers> members,
            Optional<ProcessStatus> process,
            Optional<EffectsStatus> effects) {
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
                s.reachable(),
                s.ageMillis(),
                members,
                process,
                s.versions(),
                s.snapshotFailure(),
                effects,
                s.clock());
    }

    public static SortedMap<ReplicaId, Incarnation> voters(String... replicas) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (String each : replicas) voters.put(ReplicaId.of(each), Incarnation.first(each));
        return voters;
    }

    /** A copy of the status with timers and outboxes. */
    public static ReplicaStatus with(ReplicaStatus s, EffectsStatus effects) {
        return with(s, s.members(), s.process(), Optional.of(effects));
    }
}
