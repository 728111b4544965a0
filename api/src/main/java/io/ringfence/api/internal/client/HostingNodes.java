package io.ringfence.api.internal.client;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.remote.FailureDetectorRegistry;
import io.ringfence.api.internal.wire.ClientWire;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** The cluster members that may host a group, and which of them know this service. */
final class HostingNodes {
    private static final String ROLE = "ringfence";

    /** Includes joining nodes, since none becomes {@code Up} while a member is unreachable. */
    private static final Set<MemberStatus> STATUSES =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    /** The initial backoff before a node that did not respond is contacted again. */
    private static final long BACKOFF_MILLIS = 2_000;

    private static final long BACKOFF_MAX_MILLIS = 64_000;

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final Cluster cluster;
    private final String group;

    /** The addresses of the nodes that responded. */
    private final Set<String> connected = new HashSet<>();

    private Set<String> seen = Set.of();
    private long backoffMillis = BACKOFF_MILLIS;

    HostingNodes(ActorSystem<?> system, String group) {
        this.system = system;
        this.resolver = ActorRefResolver.get(system);
        this.cluster = Cluster.get(system);
        this.group = group;
    }

    /**
     * The addresses of the reachable nodes. A node that resumes from a pause marks all others as
     * unreachable, and the marks stay if it is paused again. So when no node is left, this node's
     * own failure detector decides.
     */
    Set<String> addresses() {
        Set<Member> unreachable = cluster.state().getUnreachable();
        Set<String> addresses = addressesOf(member -> !unreachable.contains(member));
        if (!addresses.isEmpty()) return addresses;
        FailureDetectorRegistry<Address> detector =
                akka.cluster.Cluster.get(system).failureDetector();
        return addressesOf(
                member ->
                        detector.isMonitoring(member.address())
                                && detector.isAvailable(member.address()));
    }

    private Set<String> addressesOf(Predicate<Member> reachable) {
        Set<String> addresses = new HashSet<>();
        for (Member member : cluster.state().getMembers()) {
            boolean stays = STATUSES.contains(member.status());
            if (stays && member.hasRole(ROLE) && reachable.test(member)) {
                addresses.add(member.address().toString());
            }
        }
        return addresses;
    }

    /** The addresses of the members that are unreachable, and not among {@link #addresses}. */
    Set<String> unreachable() {
        Set<String> unreachable = new HashSet<>();
        cluster.state().getUnreachable().forEach(m -> unreachable.add(m.address().toString()));
        if (!unreachable.isEmpty()) unreachable.removeAll(addresses());
        return unreachable;
    }

    /** The gateway at that address, which exists only if the node hosts the group. */
    ActorRef<ClientWire.ToNode> gatewayAt(String address) {
        return resolver.resolveActorRef(address + ClientWire.pathOf(group));
    }

    /** The address of that actor's node, which may be this one. */
    String addressOf(ActorRef<?> ref) {
        Address address = ref.path().address();
        return (address.hasGlobalScope() ? address : cluster.selfMember().address()).toString();
    }

    boolean isReachable(ActorRef<?> ref) {
        boolean here = !ref.path().address().hasGlobalScope();
        return here || addresses().contains(addressOf(ref));
    }

    void markConnected(ActorRef<ClientWire.ToNode> gateway) {
        connected.add(addressOf(gateway));
    }

    /** Forgets the node, because another process may start at its address. */
    void markDisconnected(String address) {
        connected.remove(address);
    }

    /**
     * Whether it is time to contact a node that does not know this service yet, and so cannot
     * notify it. Backs off, because a node that hosts only other groups never responds.
     *
     * @param sinceMillis the time since all nodes were last contacted
     */
    boolean isConnectDue(long sinceMillis) {
        Set<String> now = addresses();
        connected.retainAll(now);
        if (!now.equals(seen)) backoffMillis = BACKOFF_MILLIS;
        seen = now;
        if (connected.containsAll(now) || sinceMillis < backoffMillis) return false;
        backoffMillis = Math.min(2 * backoffMillis, BACKOFF_MAX_MILLIS);
        return true;
    }
}
