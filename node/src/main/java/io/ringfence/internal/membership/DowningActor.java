package io.ringfence.internal.membership;

import akka.actor.AbstractActorWithTimers;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import com.typesafe.config.Config;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.message.UnreachableReport;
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
 * Downs members that a quorum of the voters cannot reach. Each voter's node tells the others which
 * members it cannot reach. A node that sees no quorum stays in the cluster and downs nobody while
 * others may have a quorum; its groups do not serve. Akka starts this actor on every node, at the
 * same path.
 */
public final class DowningActor extends AbstractActorWithTimers {
    private enum Timer {
        LOOK,
        ROUND
    }

    /** After a change: by then all members have seen it. */
    private static final long SETTLES_MILLIS = 2_000;

    /** A node counts as new for this long after it joined. */
    private static final long NEW_MILLIS = 5_000;

    /** Joining may take long, and a member that is leaving is still one. */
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
    private final Map<UniqueAddress, Long> overdueSinceMillis = new HashMap<>();
    // For members that joined before this one the time is unknown.
    private final Map<UniqueAddress, Long> joinedAtMillis = new HashMap<>();
    private final ReplicaId replica;
    private final Duration look;
    private final Duration calmLook;
    private final Duration round;
    private final ClusterDaemonTicks ticks =
            new ClusterDaemonTicks(getContext().getParent(), getSelf());
    private final long patienceMillis;
    private final PauseDetector pauseDetector;
    private final ReachabilityQuorum<UniqueAddress> reachabilityQuorum;
    private Set<UniqueAddress> unreached = Set.of();
    private boolean alert = true;
    private boolean calm;
    private long changedAtMillis;

    /** Called by Akka. */
    public DowningActor() {
        Config all = getContext().getSystem().settings().config();
        Config config = all.getConfig("ringfence");
        this.replica = ReplicaId.of(config.getString("replica"));
        this.look = config.getDuration("downing.interval");
        // Twice between two heartbeats: it sees that one is late long before it is overdue.
        String interval = "akka.cluster.failure-detector.heartbeat-interval";
        this.calmLook = longer(look, all.getDuration(interval).dividedBy(2));
        this.round = config.getDuration("downing.round");
        this.patienceMillis = config.getDuration("downing.client-node-margin").toMillis();
        this.pauseDetector =
                new PauseDetector(
                        calmLook.toMillis()
                                + config.getDuration("downing.pause-threshold").toMillis(),
                        config.getDuration("downing.pause-grace").toMillis());
        this.reachabilityQuorum =
                new ReachabilityQuorum<>(
                        replica, config.getDuration("downing.report-ttl").toMillis());
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    @Override
    public void preStart() {
        reachability.noneSilent();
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
        getTimers().startSingleTimer(Timer.LOOK, Timer.LOOK, look);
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
                .matchEquals(Timer.LOOK, m -> onLook())
                .matchEquals(Timer.ROUND, m -> onRound())
                .match(UnreachableReport.class, this::onUnreached)
                .match(ProcessProbes.Ended.class, m -> look())
                .match(ProcessProbes.Returned.class, m -> look())
                .match(ClusterEvent.MemberEvent.class, this::onMember)
                .match(ClusterEvent.ReachabilityEvent.class, this::onReachability)
                .match(ThisActorSystemQuarantinedEvent.class, this::onQuarantined)
                .build();
    }

    private void onLook() {
        alert = pauseDetector.isAlert(reachability.timers().nowMillis());
        look();
        if (!unreached.isEmpty() || isAskedToVouch()) tell();
        calm = !isAmiss() && !isAnybodySuspected();
        getTimers().startSingleTimer(Timer.LOOK, Timer.LOOK, calm ? calmLook : look);
    }

    /** Checks often from now on, until nothing is wrong. */
    private void beware() {
        if (calm) getTimers().startSingleTimer(Timer.LOOK, Timer.LOOK, look);
        calm = false;
        changed();
    }

    private boolean isAnybodySuspected() {
        for (UniqueAddress member : members.keySet()) {
            if (reachability.isSuspected(member.address().toString())) return true;
        }
        return false;
    }

    private boolean isAmiss() {
        return !unreached.isEmpty()
                || !overdueSinceMillis.isEmpty()
                || reachabilityQuorum.isAnybodyMissed(
                        reachability.voters(), reachability.timers().nowMillis());
    }

    private void changed() {
        changedAtMillis = reachability.timers().nowMillis();
        if (getTimers().isTimerActive(Timer.ROUND)) return;
        ticks.next();
        getTimers().startTimerWithFixedDelay(Timer.ROUND, Timer.ROUND, round);
    }

    private void onRound() {
        boolean settled = reachability.timers().nowMillis() - changedAtMillis >= SETTLES_MILLIS;
        if (settled && areAllThere()) getTimers().cancel(Timer.ROUND);
        else ticks.next();
    }

    private boolean areAllThere() {
        return unreachable.isEmpty()
                && !isAmiss()
                && members.containsKey(cluster.selfUniqueAddress())
                && members.values().stream().allMatch(m -> m.status().equals(MemberStatus.up()));
    }

    /** Another node misses somebody, and this node, which was not paused itself, misses nobody. */
    private boolean isAskedToVouch() {
        return alert
                && reachabilityQuorum.isAnybodyMissed(
                        reachability.voters(), reachability.timers().nowMillis());
    }

    private void look() {
        Set<UniqueAddress> now = new HashSet<>();
        for (Member member : members.values()) {
            if (isUnreached(member)) now.add(member.uniqueAddress());
        }
        boolean changed = !now.equals(unreached);
        unreached = now;
        reachabilityQuorum.hear(
                replica, cluster.selfUniqueAddress(), unreached, reachability.timers().nowMillis());
        if (changed) tell();
        if (changed || !overdueSinceMillis.isEmpty()) beware();
        act();
    }

    private boolean isUnreached(Member member) {
        if (isSelf(member) || !WATCHED.contains(member.status())) return false;
        if (reachability.isGone(member.address().toString())) return true;
        return isOverdue(member);
    }

    /**
     * Nodes without a replica may pause for longer, because nobody waits for their downing. New
     * nodes may too, because their JVM is busy starting.
     */
    private boolean isOverdue(Member member) {
        long now = reachability.timers().nowMillis();
        if (!alert || isHeard(member)) {
            overdueSinceMillis.remove(member.uniqueAddress());
            return false;
        }
        long since = overdueSinceMillis.computeIfAbsent(member.uniqueAddress(), m -> now);
        boolean isPrompt = member.hasRole(RingfenceConfig.ROLE) && !isNew(member, now);
        return isPrompt || now - since >= patienceMillis;
    }

    private boolean isNew(Member member, long nowMillis) {
        Long joined = joinedAtMillis.get(member.uniqueAddress());
        return joined != null && nowMillis - joined < NEW_MILLIS;
    }

    /**
     * By its heartbeats alone. What others report must not come back as this node's own
     * observation.
     */
    private boolean isHeard(Member member) {
        boolean available = cluster.failureDetector().isAvailable(member.address());
        return available && !reachability.isSilent(member.address().toString());
    }

    private boolean isSelf(Member member) {
        return member.uniqueAddress().equals(cluster.selfUniqueAddress());
    }

    private void tell() {
        for (Member member : members.values()) {
            boolean reached = !unreached.contains(member.uniqueAddress());
            if (!isSelf(member) && member.hasRole(RingfenceConfig.ROLE) && reached) tell(member);
        }
    }

    private void tell(Member member) {
        UnreachableReport told =
                new UnreachableReport(cluster.selfUniqueAddress(), List.copyOf(unreached));
        String there = getSelf().path().toStringWithAddress(member.address());
        getContext().actorSelection(there).tell(told, getSelf());
    }

    private void act() {
        if (unreached.isEmpty()) {
            reachability.vouchFor(Set.of());
            return;
        }
        long now = reachability.timers().nowMillis();
        for (UniqueAddress condemned : reachabilityQuorum.condemned(reachability.voters(), now)) {
            down(condemned, "a quorum of the voters cannot reach it");
        }
        Set<ReplicaId> missed = votersAmong(unreached::contains);
        Set<ReplicaId> reached = votersAmong(member -> !unreached.contains(member));
        if (reachabilityQuorum.isQuorumLost(reachability.voters(), reached, missed)) {
            unreached.stream()
                    .filter(member -> reachability.isGone(member.address().toString()))
                    .forEach(member -> down(member, "it is gone, and no quorum is left"));
        }
        reachability.vouchFor(
                reachabilityQuorum.vouchedFor(reachability.voters(), now).stream()
                        .map(member -> member.address().toString())
                        .collect(Collectors.toSet()));
    }

    private void down(UniqueAddress member, String why) {
        if (!downed.add(member)) return;
        log.warning("{}: {} is downing [{}]", why, replica, member.address());
        cluster.down(member.address());
    }

    /** Without the downed ones. */
    private Set<ReplicaId> votersAmong(Predicate<UniqueAddress> those) {
        return members.values().stream()
                .filter(member -> !member.status().equals(MemberStatus.down()))
                .filter(member -> those.test(member.uniqueAddress()))
                .flatMap(member -> voterAt(member).stream())
                .collect(Collectors.toSet());
    }

    /** Ignores reports of nodes that are not, or no longer, members. */
    private void onUnreached(UnreachableReport m) {
        Optional.ofNullable(members.get(m.at()))
                .flatMap(this::voterAt)
                .ifPresent(
                        voter -> {
                            reachabilityQuorum.hear(
                                    voter, m.at(), m.members(), reachability.timers().nowMillis());
                            if (!m.members().isEmpty()) beware();
                            act();
                        });
    }

    private Optional<ReplicaId> voterAt(Member member) {
        return reachability.voters().stream()
                .filter(voter -> member.hasRole(RingfenceConfig.roleOf(voter)))
                .findFirst();
    }

    private void onMember(ClusterEvent.MemberEvent event) {
        Member member = event.member();
        if (event instanceof ClusterEvent.MemberJoined) {
            joinedAtMillis.put(member.uniqueAddress(), reachability.timers().nowMillis());
        }
        if (event instanceof ClusterEvent.MemberRemoved) forget(member);
        else remember(member);
        changed();
    }

    /** As members see each other. */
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
        if (isSelf(member) || !member.hasRole(RingfenceConfig.ROLE)) return;
        // The first message on a new connection is the slowest, so it is sent now.
        if (newcomer) tell(member);
    }

    private void forget(Member member) {
        members.remove(member.uniqueAddress());
        downed.remove(member.uniqueAddress());
        unreachable.remove(member.uniqueAddress());
        overdueSinceMillis.remove(member.uniqueAddress());
        joinedAtMillis.remove(member.uniqueAddress());
        reachability.silent(member.address().toString(), false);
        reachability.suspected(member.address().toString(), false);
    }

    /** The others downed this node, so it ends its actor system and starts another one. */
    private void onQuarantined(ThisActorSystemQuarantinedEvent m) {
        UniqueAddress by =
                UniqueAddress.apply(m.remoteAddress().address(), m.remoteAddress().uid());
        if (!members.containsKey(by)) return;
        log.warning("{} has this node in quarantine: {} is downing itself", by.address(), replica);
        cluster.down(cluster.selfAddress());
    }
}
