package io.ringfence.internal.node.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorIdentity;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import com.typesafe.config.Config;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.message.UnreachableReport;
import io.ringfence.internal.replica.peers.ProcessProbes;
import io.ringfence.internal.replica.peers.ReachabilityState;
import io.ringfence.protocol.ReplicaId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Downs members that a quorum of the voters cannot reach: at once if the process has exited, and
 * otherwise after a margin, because no leader waits for a downing (ADR 0015). Each voter's node
 * reports to the others which members it cannot reach. A node that sees no quorum stays in the
 * cluster, and downs no member while the others may have a quorum; its groups do not serve. Akka
 * starts this actor on every node that may vote, at the same path.
 */
public final class DowningActor extends AbstractActorWithTimers {
    private enum Timer {
        LOOK,
        ROUND
    }

    /** The time within which all members see a membership change. */
    private static final long SETTLES_MILLIS = 2_000;

    /** Joining may take long, and a leaving member is still a member. */
    private static final Set<MemberStatus> WATCHED =
            Set.of(
                    MemberStatus.joining(),
                    MemberStatus.weaklyUp(),
                    MemberStatus.up(),
                    MemberStatus.leaving());

    private final LoggingAdapter log = Logging.getLogger(getContext().getSystem(), this);
    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final ReachabilityState reachability =
            ReachabilityState.of(getContext().getSystem().eventStream());
    private final Map<UniqueAddress, Member> members = new HashMap<>();
    private final Set<UniqueAddress> downed = new HashSet<>();
    private final Set<UniqueAddress> unreachable = new HashSet<>();
    private final ReplicaId replica;
    private final Duration check;
    private final Duration idleInterval;
    private final Duration round;
    private final ClusterDaemonTicks ticks =
            new ClusterDaemonTicks(getContext().getParent(), getSelf());
    private final long clientMarginMillis;
    private final long replicaMarginMillis;
    private final DowningMargins<UniqueAddress> margins;
    private final JoinBlockers joinBlockers;
    private final ReachabilityQuorum<UniqueAddress> reachabilityQuorum;
    private Set<UniqueAddress> unreached = Set.of();
    private boolean idle;
    private long changedAtMillis;

    /** Called by Akka. */
    public DowningActor() {
        Config all = getContext().getSystem().settings().config();
        Config config = all.getConfig("ringfence");
        this.replica = ReplicaId.of(config.getString("replica"));
        this.check = config.getDuration("downing.interval");
        // Two checks per heartbeat interval notice a late heartbeat long before it is overdue.
        String interval = "akka.cluster.failure-detector.heartbeat-interval";
        this.idleInterval = longer(check, all.getDuration(interval).dividedBy(2));
        this.round = config.getDuration("downing.round");
        this.clientMarginMillis = config.getDuration("downing.client-node-margin").toMillis();
        this.replicaMarginMillis = config.getDuration("downing.replica-margin").toMillis();
        Duration late = idleInterval.plus(config.getDuration("downing.pause-threshold"));
        this.margins =
                new DowningMargins<>(
                        late.toMillis(), config.getDuration("downing.pause-grace").toMillis());
        this.joinBlockers = new JoinBlockers(getContext(), clientMarginMillis);
        this.reachabilityQuorum =
                new ReachabilityQuorum<>(
                        replica, config.getDuration("downing.report-ttl").toMillis());
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    @Override
    public void preStart() {
        reachability.clearObservations();
        ProcessProbes.start(getContext().getSystem());
        cluster.subscribe(
                getSelf(),
                ClusterEvent.initialStateAsEvents(),
                ClusterEvent.MemberEvent.class,
                ClusterEvent.ReachabilityEvent.class);
        getContext()
                .getSystem()
                .eventStream()
                .subscribe(getSelf(), ThisActorSystemQuarantinedEvent.class);
        getContext().getSystem().eventStream().subscribe(getSelf(), ProcessProbes.Ended.class);
        getContext().getSystem().eventStream().subscribe(getSelf(), ProcessProbes.Returned.class);
        getTimers().startSingleTimer(Timer.LOOK, Timer.LOOK, check);
        changed();
    }

    @Override
    public void postStop() {
        cluster.unsubscribe(getSelf());
        getContext().getSystem().eventStream().unsubscribe(getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(Timer.LOOK, m -> onCheck())
                .matchEquals(Timer.ROUND, m -> onRound())
                .match(UnreachableReport.class, this::onReport)
                .match(ActorIdentity.class, joinBlockers::onResponse)
                .match(ProcessProbes.Ended.class, m -> check())
                .match(ProcessProbes.Returned.class, m -> check())
                .match(ClusterEvent.MemberEvent.class, this::onMember)
                .match(ClusterEvent.ReachabilityEvent.class, this::onReachability)
                .match(ThisActorSystemQuarantinedEvent.class, this::onQuarantined)
                .build();
    }

    private void onCheck() {
        check();
        if (hasUnreachable()) sendReport();
        idle = !hasUnreachable() && !hasSuspects();
        getTimers().startSingleTimer(Timer.LOOK, Timer.LOOK, idle ? idleInterval : check);
    }

    /** Switches to frequent checks, until all members are reachable again. */
    private void checkFrequently() {
        if (idle) getTimers().startSingleTimer(Timer.LOOK, Timer.LOOK, check);
        idle = false;
        changed();
    }

    private boolean hasSuspects() {
        for (UniqueAddress member : members.keySet()) {
            if (reachability.isSuspected(member.address().toString())) return true;
        }
        return false;
    }

    private boolean hasUnreachable() {
        return !unreached.isEmpty()
                || reachabilityQuorum.anyReportsUnreachable(
                        reachability.voters(), reachability.clock().nowMillis());
    }

    private void changed() {
        changedAtMillis = reachability.clock().nowMillis();
        if (getTimers().isTimerActive(Timer.ROUND)) return;
        ticks.next();
        getTimers().startTimerWithFixedDelay(Timer.ROUND, Timer.ROUND, round);
    }

    private void onRound() {
        boolean settled = reachability.clock().nowMillis() - changedAtMillis >= SETTLES_MILLIS;
        if (settled && isClusterStable()) getTimers().cancel(Timer.ROUND);
        else ticks.next();
    }

    private boolean isClusterStable() {
        return unreachable.isEmpty()
                && !hasUnreachable()
                && members.containsKey(cluster.selfUniqueAddress())
                && members.values().stream().allMatch(m -> m.status().equals(MemberStatus.up()));
    }

    private void check() {
        Set<UniqueAddress> now = new HashSet<>();
        for (Member member : members.values()) {
            if (isUnreached(member)) now.add(member.uniqueAddress());
        }
        boolean changed = !now.equals(unreached);
        unreached = now;
        reachabilityQuorum.recordReport(
                replica, cluster.selfUniqueAddress(), unreached, reachability.clock().nowMillis());
        if (changed) {
            sendReport();
            checkFrequently();
        }
        applyReports();
    }

    private boolean isUnreached(Member member) {
        if (isSelf(member) || !WATCHED.contains(member.status())) return false;
        return reachability.isGoneForDowning(member.address().toString()) || !hasHeartbeats(member);
    }

    /** Judges by heartbeats alone, so that other nodes' reports are not echoed as this node's. */
    private boolean hasHeartbeats(Member member) {
        boolean available = cluster.failureDetector().isAvailable(member.address());
        return available && !reachability.isSilent(member.address().toString());
    }

    private boolean isSelf(Member member) {
        return member.uniqueAddress().equals(cluster.selfUniqueAddress());
    }

    private void sendReport() {
        UnreachableReport report =
                new UnreachableReport(cluster.selfUniqueAddress(), List.copyOf(unreached));
        for (Member member : members.values()) {
            // Includes downed members, whose nodes may have restarted: see JoinBlockers.
            boolean reached = !isSelf(member) && !unreached.contains(member.uniqueAddress());
            if (reached && member.hasRole(Roles.ROLE)) {
                sendReport(member.uniqueAddress(), report);
            }
        }
    }

    private static boolean hasReplica(Member member) {
        return Roles.replicaOf(member.getRoles()).isPresent();
    }

    private void sendReport(UniqueAddress node, UnreachableReport report) {
        String path = getSelf().path().toStringWithAddress(node.address());
        getContext().actorSelection(path).tell(report, getSelf());
    }

    private void applyReports() {
        long now = reachability.clock().nowMillis();
        if (unreached.isEmpty()) {
            margins.update(Set.of(), Set.of(), now);
            reachability.vouchFor(Set.of());
            return;
        }
        Set<UniqueAddress> condemned = reachabilityQuorum.condemned(reachability.voters(), now);
        Set<UniqueAddress> vouchedFor = reachabilityQuorum.vouchedFor(reachability.voters(), now);
        Set<UniqueAddress> missed = new HashSet<>(unreached);
        missed.removeAll(vouchedFor);
        margins.update(missed, condemned, now);
        for (UniqueAddress member : condemned) {
            if (isDue(member)) down(member, "a quorum of the voters cannot reach it");
        }
        downGoneWithoutQuorum();
        reachability.vouchFor(
                vouchedFor.stream()
                        .map(member -> member.address().toString())
                        .collect(Collectors.toSet()));
    }

    /** No process probe watches a member without a replica, so its margin is short. */
    private boolean isDue(UniqueAddress condemned) {
        if (reachability.isGoneForDowning(condemned.address().toString())) return true;
        Member member = members.get(condemned);
        if (member == null) return false;
        if (isReplaced(member)) return true;
        long marginMillis = hasReplica(member) ? replicaMarginMillis : clientMarginMillis;
        return margins.elapsedMillis(condemned) >= marginMillis;
    }

    /** Its replica has moved to another node, which would stop as a duplicate if it resumed. */
    private boolean isReplaced(Member member) {
        Optional<ReplicaId> hosted = Roles.replicaOf(member.getRoles());
        return hosted.isPresent()
                && members.values().stream()
                        .filter(other -> WATCHED.contains(other.status()))
                        .filter(other -> !unreached.contains(other.uniqueAddress()))
                        .anyMatch(other -> other.hasRole(Roles.roleOf(hosted.get())));
    }

    private void downGoneWithoutQuorum() {
        Set<ReplicaId> missed = votersAmong(unreached::contains);
        Set<ReplicaId> reached = votersAmong(member -> !unreached.contains(member));
        if (!reachabilityQuorum.isQuorumLost(reachability.voters(), reached, missed)) return;
        unreached.stream()
                .filter(member -> reachability.isGoneForDowning(member.address().toString()))
                .forEach(member -> down(member, "it is gone, and no quorum is left"));
    }

    private void down(UniqueAddress member, String why) {
        if (!downed.add(member)) return;
        log.warning("{}: {} is downing [{}]", why, replica, member.address());
        cluster.down(member.address());
    }

    /** Excludes downed members. */
    private Set<ReplicaId> votersAmong(Predicate<UniqueAddress> filter) {
        return members.values().stream()
                .filter(member -> !member.status().equals(MemberStatus.down()))
                .filter(member -> filter.test(member.uniqueAddress()))
                .flatMap(member -> voterAt(member).stream())
                .collect(Collectors.toSet());
    }

    private void onReport(UnreachableReport report) {
        if (!members.containsKey(cluster.selfUniqueAddress())) {
            respondBeforeJoining(report);
        } else if (members.containsKey(report.at())) {
            recordReport(members.get(report.at()), report);
        } else {
            predecessorOf(report.at()).ifPresent(previous -> onBlockedJoin(previous, report));
        }
    }

    private void recordReport(Member reporter, UnreachableReport report) {
        Optional<ReplicaId> voter = voterAt(reporter);
        if (voter.isEmpty()) return;
        long now = reachability.clock().nowMillis();
        reachabilityQuorum.recordReport(voter.get(), report.at(), report.members(), now);
        if (!report.members().isEmpty()) checkFrequently();
        applyReports();
    }

    /** An empty report would vouch for members that have not responded yet. */
    private void respondBeforeJoining(UnreachableReport report) {
        List<UniqueAddress> blockers =
                joinBlockers.among(report.members(), reachability.clock().nowMillis());
        if (blockers.isEmpty()) return;
        sendReport(report.at(), new UnreachableReport(cluster.selfUniqueAddress(), blockers));
    }

    /** Akka downs a member when another process at its address asks to join. */
    private Optional<Member> predecessorOf(UniqueAddress restarted) {
        return members.values().stream()
                .filter(member -> member.address().equals(restarted.address()))
                .filter(member -> member.status().equals(MemberStatus.down()))
                .findFirst();
    }

    /**
     * The group may have no quorum until the restarted node has joined, so the margin does not
     * apply. If that node is a voter, its report counts toward the quorum.
     */
    private void onBlockedJoin(Member previous, UnreachableReport report) {
        recordReport(previous, report);
        long now = reachability.clock().nowMillis();
        Set<UniqueAddress> condemned = reachabilityQuorum.condemned(reachability.voters(), now);
        for (UniqueAddress member : report.members()) {
            if (!condemned.contains(member)) continue;
            down(
                    member,
                    "a quorum of the voters cannot reach it, and a restarted node cannot join");
        }
    }

    private Optional<ReplicaId> voterAt(Member member) {
        return reachability.voters().stream()
                .filter(voter -> member.hasRole(Roles.roleOf(voter)))
                .findFirst();
    }

    private void onMember(ClusterEvent.MemberEvent event) {
        Member member = event.member();
        if (event instanceof ClusterEvent.MemberRemoved) forget(member);
        else remember(member);
        changed();
    }

    /** Tracks Akka's cluster-wide view, as opposed to this node's own observations. */
    private void onReachability(ClusterEvent.ReachabilityEvent event) {
        if (event instanceof ClusterEvent.UnreachableMember) {
            unreachable.add(event.member().uniqueAddress());
        } else {
            unreachable.remove(event.member().uniqueAddress());
        }
        changed();
    }

    private void remember(Member member) {
        boolean newcomer = members.put(member.uniqueAddress(), member) == null;
        if (isSelf(member) || !member.hasRole(Roles.ROLE)) return;
        // The first message on a new connection is the slowest, so it is sent now.
        if (!newcomer) return;
        sendReport(
                member.uniqueAddress(),
                new UnreachableReport(cluster.selfUniqueAddress(), List.copyOf(unreached)));
    }

    private void forget(Member member) {
        members.remove(member.uniqueAddress());
        downed.remove(member.uniqueAddress());
        unreachable.remove(member.uniqueAddress());
        reachability.forget(member.address().toString());
    }

    /** The others downed this node, so it terminates its actor system and starts a new one. */
    private void onQuarantined(ThisActorSystemQuarantinedEvent m) {
        UniqueAddress by =
                UniqueAddress.apply(m.remoteAddress().address(), m.remoteAddress().uid());
        if (!members.containsKey(by)) return;
        log.warning("{} has this node in quarantine: {} is downing itself", by.address(), replica);
        cluster.down(cluster.selfAddress());
    }
}
