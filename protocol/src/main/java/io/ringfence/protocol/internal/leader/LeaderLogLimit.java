package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the logs in memory within the limits that the replicas report (ADR 0063). The leader's log
 * shares its entries with the local replica's, and has the same limit.
 */
final class LeaderLogLimit {
    /** Deletes, lease renewals and the like, which may use the reserve. */
    private static final int SMALL_COMMAND_BYTES_MAX = 256;

    /** A snapshot may end at any moment, so a full log is polled this often in each heartbeat. */
    private static final int POLLS = 10;

    /** In place of a time to retry: the sender's node lets the request wait for room. */
    private static final long WAIT = 0;

    private static final long KIB = 1 << 10;

    private LeaderLogLimit() {}

    static LogLimit of(LeaderStep step) {
        return local(step).room().limit();
    }

    private static Progress local(LeaderStep step) {
        return step.replication().progress().get(step.localReplica());
    }

    static boolean isHigh(LeaderStep step) {
        return step.replication().log().sizeBytes() > of(step).highBytes();
    }

    /** Why the logs have no room for a command of that size. */
    static Optional<Rejection> rejection(LeaderStep step, int bytes) {
        return rejectionLeaving(step, bytes <= SMALL_COMMAND_BYTES_MAX ? 0 : 1);
    }

    /** Whether the logs have more room than a backlog of timers must leave to commands. */
    static boolean hasSpareRoom(LeaderStep step) {
        return rejectionLeaving(step, 2).isEmpty();
    }

    /** {@code reserves} is how many times its reserve each log must have free. */
    private static Optional<Rejection> rejectionLeaving(LeaderStep step, int reserves) {
        Log log = step.replication().log();
        Progress local = local(step);
        if (mustWait(log, local, reserves)) return Optional.of(full(step, local));
        LogLimit limit = local.room().limit();
        long freeBytes = limit.bytes() - log.sizeBytes();
        long neededBytes = reserves * limit.reserveBytes();
        Progress lacking = null;
        for (Progress p : step.replication().progress().values()) {
            if (isAwaited(step, p) && freeBytes - savedBytes(step, p) <= neededBytes) {
                String reason = "writes are slowed until " + p.replica() + " has caught up";
                return Optional.of(overloaded(WAIT, reason));
            }
            if (mustWait(log, p, reserves) && isResponsiveVoter(step, p)) lacking = p;
        }
        if (freeBytes <= neededBytes) return Optional.of(full(step, local));
        if (lacking == null || hasQuorumWithRoom(step, reserves)) return Optional.empty();
        return Optional.of(full(step, lacking));
    }

    /** Whether the replica's log is full, or its snapshot has released no more room yet. */
    private static boolean mustWait(Log log, Progress p, int reserves) {
        return lacksRoom(log, p, reserves, p.room().limit().savedBytes());
    }

    /** A snapshot that is installed replaces the log, so the receiver's room does not count. */
    private static boolean lacksRoom(Log log, Progress p, int reserves, long savedBytes) {
        long neededBytes = reserves * p.room().limit().reserveBytes();
        return p.room().freeBytes(log.totalBytes(log.lastId().index())) - neededBytes <= savedBytes
                && p.open()
                && p.catchUp().isEmpty();
    }

    private static boolean isResponsiveVoter(LeaderStep step, Progress p) {
        return LeaderQuorum.isResponsive(step, p)
                && p.standing().filter(Standing::isVoter).isPresent()
                && Quorum.of(step.members()).all().contains(p.replica());
    }

    private static boolean hasQuorumWithRoom(LeaderStep step, int reserves) {
        Set<ReplicaId> withRoom = new TreeSet<>();
        for (Progress p : step.replication().progress().values()) {
            if (isResponsiveVoter(step, p) && !mustWait(step.replication().log(), p, reserves)) {
                withRoom.add(p.replica());
            }
        }
        return Quorum.of(step.members()).isMetBy(withRoom);
    }

    /**
     * Whether the leader keeps its log for a replica even if that slows writes. It does so only for
     * a replica that is or will be a voter, that responds, and that a snapshot will help.
     */
    static boolean isAwaited(LeaderStep step, Progress p) {
        if (!p.transferWait().isActive(step.now())) return false;
        Members.Aim aim = step.members().learners().get(p.replica());
        boolean votes = aim == null ? step.members().voter(p.replica()).isPresent() : aim.votes();
        return votes && p.open() && LeaderQuorum.isResponsive(step, p) && !isStuck(p);
    }

    /**
     * The room that is saved for the rest of a transfer, so that writes slow down and do not stop.
     * Without segments, it falls from three quarters to one quarter while chunks arrive, and then
     * to nothing.
     */
    private static long savedBytes(LeaderStep step, Progress p) {
        SnapshotCatchUp.Offer offer = p.catchUp().flatMap(SnapshotCatchUp::offer).orElse(null);
        if (offer == null) return 0;
        Optional<TransferPace> pace = p.transferWait().pace();
        if (pace.isPresent() && offer.snapshot().segmented()) {
            return pace.get().savedBytes(step.replication().log(), of(step));
        }
        if (p.transferWait().chunks() >= offer.snapshot().chunks()) return 0;
        long usedBytes =
                p.transferWait().fromBytes() - step.replication().log().origin().totalBytes();
        long quarter = Math.max(0, of(step).bytes() - Math.max(0, usedBytes)) / 4;
        return 3 * quarter - 2 * quarter / offer.snapshot().chunks() * p.transferWait().chunks();
    }

    /** Such a replica cannot confirm a snapshot, and to wait for it would stop the writes. */
    static boolean isFullAndFailing(LeaderStep step, Progress p) {
        return p.room().limit().failing() && lacksRoom(step.replication().log(), p, 1, 0);
    }

    /** Whether the replica's log is full, and no snapshot of its own will compact it. */
    static boolean staysFull(Log log, Progress p) {
        return isStuck(p) && lacksRoom(log, p, 1, 0);
    }

    private static boolean isStuck(Progress p) {
        return p.room().limit().failing() || p.halted().isPresent();
    }

    private static Rejection full(LeaderStep step, Progress p) {
        String full =
                ("the log of " + p.replica() + " has reached its limit of ")
                        + (p.room().limit().bytes() / KIB + " KiB");
        if (!lacksRoom(step.replication().log(), p, 1, 0) && p.room().limit().isPacing()) {
            return overloaded(
                    WAIT,
                    "writes are slowed while the log of " + p.replica() + " waits for a snapshot");
        }
        if (!isStuck(p)) return overloaded(WAIT, full + ", and waits for a snapshot");
        String cause = p.halted().isPresent() ? "it has halted" : "its snapshots fail";
        cause += p.heap().reading().disk().map(disk -> " (" + disk.describe() + ")").orElse("");
        return overloaded(
                step.settings().heartbeatMillis(),
                full + ", because " + cause + ". The group's status says what to do");
    }

    /** Never as full, which would be final: the command may be the retry of an applied one. */
    private static Rejection overloaded(long retryAfterMillis, String reason) {
        return new Rejection.Overloaded(retryAfterMillis, "overloaded: " + reason, false);
    }

    /** A marker leads to a snapshot, so it may exceed the limit, which an operator relies on. */
    static Optional<Rejection> markerRejection(LeaderStep step) {
        LogLimit limit = of(step);
        boolean fits = step.replication().log().sizeBytes() < limit.bytes() + limit.spacingBytes();
        return fits ? Optional.empty() : Optional.of(full(step, local(step)));
    }

    /**
     * Whether the replica may be sent its next entries. Beyond its limit it gets them only while
     * nothing commits without it, while it has to catch up in order to get a vote, or while it
     * lacks the conversion, before which it takes no snapshot.
     */
    static boolean maySend(LeaderStep step, Progress p) {
        Log log = step.replication().log();
        Index sent = Index.of(p.next().value() - 1);
        long sentBytes = log.totalBytes(sent);
        long extraBytes = seeksVote(step, p) ? p.room().limit().highBytes() : 0;
        return p.room().freeBytes(sentBytes) + extraBytes > 0
                || p.replica().equals(step.localReplica())
                || log.format(sent) < Feature.OLDEST_FORMAT
                || LeaderStall.stalledMillis(step) >= step.settings().retransmitMillis();
    }

    /**
     * While snapshots set the pace of writes, a replica that starts one snapshot behind stays
     * behind within its limit, and would never be readmitted or promoted.
     */
    private static boolean seeksVote(LeaderStep step, Progress p) {
        Members.Aim aim = step.members().learners().get(p.replica());
        boolean recovering = p.standing().filter(Standing::isRecovering).isPresent();
        return (aim == null ? recovering : aim.votes()) && !isStuck(p);
    }

    /** Whether a heartbeat is due early, to learn that the replica has more room. */
    static boolean isPollDue(LeaderStep step, Progress p) {
        return expectsRoom(step, p)
                && p.inFlight().isEmpty()
                && step.now() - p.sentAtMillis() >= step.settings().heartbeatMillis() / POLLS;
    }

    /** Such a leader needs its ticks, even while it rejects every command. */
    static boolean pollsForRoom(LeaderStep step) {
        return step.replication().progress().values().stream().anyMatch(p -> expectsRoom(step, p));
    }

    private static boolean expectsRoom(LeaderStep step, Progress p) {
        boolean waits =
                p.replica().equals(step.localReplica())
                        ? isHigh(step)
                        : lacksRoom(step.replication().log(), p, 1, 0);
        return (waits || p.room().limit().isPacing()) && !isStuck(p);
    }

    /**
     * Why another node should lead: a log that stays full stops this leader's writes, and another
     * voter may have a quorum with room. Unresponsive voters count for that quorum, because the
     * other voter may reach them.
     */
    static Optional<String> reasonToHandOver(LeaderStep step, SafetyRules rules) {
        Replication r = step.replication();
        boolean serves = step.state().phase() == LeaderPhase.SERVING;
        if (serves && r.hasUncommitted()) return Optional.empty();
        boolean here = isFullAndFailing(step, local(step));
        Progress full = here ? local(step) : fullInEveryQuorum(step);
        if (full == null) return Optional.empty();
        Set<ReplicaId> able = new TreeSet<>();
        boolean hasSuccessor = false;
        for (Progress p : r.progress().values()) {
            boolean upToDate = p.open() && !p.match().isBefore(r.commitIndex().max(r.fence()));
            if (upToDate && isResponsiveVoter(step, p) && !staysFull(r.log(), p)) {
                // A voter that has room repeats a failed snapshot only after further entries.
                able.add(p.replica());
                hasSuccessor |= !isStuck(p) && !p.replica().equals(step.localReplica());
            } else if (rules.othersMayReach(!LeaderQuorum.isResponsive(step, p))) {
                // Healthy leaders would otherwise take turns for as long as that node is down.
                if (here || !step.isGone(p.replica())) able.add(p.replica());
            }
        }
        if (!hasSuccessor || !Quorum.of(step.members()).isMetBy(able)) return Optional.empty();
        return Optional.of(
                here
                        ? "the snapshots of " + full.replica() + " fail, and its log is full"
                        : "the log of "
                                + full.replica()
                                + " stays full, and no quorum without it responds");
    }

    /** A voter whose log stays full, if no quorum responds without such voters; otherwise null. */
    private static Progress fullInEveryQuorum(LeaderStep step) {
        Progress full = null;
        Set<ReplicaId> others = new TreeSet<>();
        for (Progress p : step.replication().progress().values()) {
            if (!isResponsiveVoter(step, p)) continue;
            if (staysFull(step.replication().log(), p)) full = p;
            else others.add(p.replica());
        }
        return full == null || Quorum.of(step.members()).isMetBy(others) ? null : full;
    }
}
