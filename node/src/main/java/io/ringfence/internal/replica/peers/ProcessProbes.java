package io.ringfence.internal.replica.peers;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import io.ringfence.internal.replica.config.Roles;
import java.util.HashMap;
import java.util.Map;

/**
 * Probes the processes of all members that host a replica, with any downing provider. Publishes to
 * the event stream when a process exits, and when its address accepts connections again. Runs once
 * per actor system.
 */
public final class ProcessProbes extends AbstractActor {
    /** The member's process has exited. */
    public record Ended(Member member) {}

    /** A process listens again at the address of a member whose process had exited. */
    public record Returned(Member member) {}

    private record Probed(Member member, ActorRef probe) {}

    private final LoggingAdapter log = Logging.getLogger(getContext().getSystem(), this);
    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final ReachabilityState reachability =
            ReachabilityState.of(getContext().getSystem().eventStream());
    private final Map<Address, Probed> probes = new HashMap<>();

    /** Starts the actor, unless it was started before. */
    public static void start(ActorSystem system) {
        ExtendedActorSystem extended = (ExtendedActorSystem) system;
        if (!ReachabilityState.of(system.eventStream()).claimProbing()) return;
        extended.systemActorOf(Props.create(ProcessProbes.class), "ringfence-process-probes");
    }

    @Override
    public void preStart() {
        cluster.subscribe(
                getSelf(), ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberEvent.class);
    }

    @Override
    public void postStop() {
        cluster.unsubscribe(getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(ProcessProbe.Gone.class, this::onGone)
                .match(ProcessProbe.Back.class, this::onBack)
                .match(ClusterEvent.MemberRemoved.class, m -> forget(m.member()))
                .match(ClusterEvent.MemberEvent.class, m -> remember(m.member()))
                .build();
    }

    private void remember(Member member) {
        boolean self = member.uniqueAddress().equals(cluster.selfUniqueAddress());
        if (self || Roles.replicaOf(member.getRoles()).isEmpty()) return;
        Probed before = probes.get(member.address());
        if (before != null && !before.member().uniqueAddress().equals(member.uniqueAddress())) {
            forget(before.member());
        }
        probes.computeIfAbsent(member.address(), address -> new Probed(member, probe(address)));
    }

    private ActorRef probe(Address address) {
        return getContext().actorOf(ProcessProbe.props(address, getSelf()));
    }

    /** A later member at the same address is another process, and gets its own probe. */
    private void forget(Member member) {
        Probed known = probes.get(member.address());
        if (known == null || !known.member().uniqueAddress().equals(member.uniqueAddress())) return;
        probes.remove(member.address());
        getContext().stop(known.probe());
        reachability.clearGone(member.address().toString());
    }

    /** A report from a removed member's probe must not count for the next node at its address. */
    private boolean isFromOldProbe(Address address) {
        Probed known = probes.get(address);
        return known == null || !known.probe().equals(getSender());
    }

    private void onGone(ProcessProbe.Gone m) {
        if (isFromOldProbe(m.address())) return;
        log.info("the process at {} has ended", m.address());
        reachability.gone(m.address().toString());
        publish(new Ended(probes.get(m.address()).member()));
    }

    private void onBack(ProcessProbe.Back m) {
        if (isFromOldProbe(m.address())) return;
        log.info("a process listens at {} again", m.address());
        reachability.clearGone(m.address().toString());
        publish(new Returned(probes.get(m.address()).member()));
    }

    private void publish(Object event) {
        getContext().getSystem().eventStream().publish(event);
    }
}
