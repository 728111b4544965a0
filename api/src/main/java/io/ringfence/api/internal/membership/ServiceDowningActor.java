package io.ringfence.api.internal.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.Address;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.event.Logging;
import io.ringfence.api.internal.membership.Stranding.Port;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Downs a member without a replica that is left in a cluster without the nodes. Only voters down
 * other members, Akka never merges clusters, and an actor system joins only once, so this member
 * would otherwise wait forever. It blocks while it probes ports.
 */
public final class ServiceDowningActor extends AbstractActorWithTimers {
    private static final String ROLE = "ringfence";
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private enum Check {
        INSTANCE
    }

    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final Stranding stranding = new Stranding();

    /** The last address of each node, by its roles, which name its replica. */
    private final Map<Set<String>, Address> nodes = new HashMap<>();

    public static Props props() {
        return Props.create(ServiceDowningActor.class, ServiceDowningActor::new)
                .withDispatcher("akka.actor.default-blocking-io-dispatcher");
    }

    @Override
    public void preStart() {
        cluster.subscribe(
                getSelf(), ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberEvent.class);
        getTimers().startSingleTimer(Check.INSTANCE, Check.INSTANCE, INTERVAL);
    }

    @Override
    public void postStop() {
        cluster.unsubscribe(getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(ClusterEvent.MemberEvent.class, event -> remember(event.member()))
                .matchEquals(Check.INSTANCE, m -> onCheck())
                .build();
    }

    private void remember(Member member) {
        if (member.hasRole(ROLE)) nodes.put(Set.copyOf(member.getRoles()), member.address());
    }

    private void onCheck() {
        getTimers().startSingleTimer(Check.INSTANCE, Check.INSTANCE, INTERVAL);
        Set<Address> others = new HashSet<>(nodes.values());
        others.addAll(CollectionConverters.asJava(cluster.settings().SeedNodes()));
        boolean joined = false;
        boolean reachesNode = false;
        boolean hasNode = false;
        for (Member member : cluster.state().getMembers()) {
            joined |= member.uniqueAddress().equals(cluster.selfUniqueAddress());
            hasNode |= member.hasRole(ROLE);
            if (!isReached(member)) continue;
            reachesNode |= member.hasRole(ROLE);
            others.remove(member.address());
        }
        if (!joined || reachesNode) {
            stranding.reset();
            return;
        }
        List<Port> ports = others.stream().map(ServiceDowningActor::probe).toList();
        stranding.check(hasNode, ports).ifPresent(why -> downSelf(why, others));
    }

    /** This member's own heartbeats count, because the marks of a dead member stay forever. */
    private boolean isReached(Member member) {
        if (member.uniqueAddress().equals(cluster.selfUniqueAddress())) return true;
        if (member.status().equals(MemberStatus.down())) return false;
        return cluster.failureDetector().isMonitoring(member.address())
                ? cluster.failureDetector().isAvailable(member.address())
                : !cluster.state().getUnreachable().contains(member);
    }

    private static Port probe(Address address) {
        String host = address.getHost().orElseThrow();
        int port = address.getPort().orElseThrow();
        if (!Ports.isListening(host, port)) return Port.CLOSED;
        return Ports.isPaused(host, port) ? Port.PAUSED : Port.RUNNING;
    }

    private void downSelf(String why, Set<Address> others) {
        getTimers().cancelAll();
        Logging.getLogger(getContext().getSystem(), this)
                .error(
                        "this service has lost the nodes at {}: {}. Its actor system ends, because"
                                + " only a new one can join them: restart the service",
                        others,
                        why);
        cluster.down(cluster.selfAddress());
    }
}
