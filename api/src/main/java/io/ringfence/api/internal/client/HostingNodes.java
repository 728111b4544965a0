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

/**
 * The members that may host a group, as this one sees the cluster now, and which of them know the
 * service.
 */
final class HostingNodes {
    private static final String ROLE = "ringfence";

    /** Nobody becomes a full member while another is unreachable and not downed. */
    private static final Set<MemberStatus> STATUSES =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    /** The pause before a node is asked again that did not answer. Doubles. */
    private static final long PAUSE_MILLIS = 2_000;

    private static final long PAUSE_MAX_MILLIS = 64_000;

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final Cluster cluster;
    private final String group;

    /** The addresses of those that answered. */
    private final Set<String> knownAt = new HashSet<>();

    private Set<String> seen = Set.of();
    private long pauseMillis = PAUSE_MILLIS;

    HostingNodes(ActorSystem<?> system, String group) {
        this.system = system;
        this.resolver = ActorRefResolver.get(system);
        this.cluster = Cluster.get(system);
        this.group = group;
    }

    /**
     * The addresses of those that are reachable. A node that resumes from a pause marks all others
     * as unreachable, and the marks stay if it is paused again. So when no node is left, this
     * node's own failure detector decides.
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

    /** The actor at that address that accepts requests, if it hosts the group. */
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

    void answered(ActorRef<ClientWire.ToNode> gateway) {
        knownAt.add(addressOf(gateway));
    }

    /** Another process may answer there next. */
    void ended(String address) {
        knownAt.remove(address);
    }

    /**
     * Whether some node is to be asked that does not know the service yet, and could not tell it
     * anything. One may host other groups only, and never answers.
     *
     * @param sinceMillis how long ago all were asked
     */
    boolean beginsToMeet(long sinceMillis) {
        Set<String> now = addresses();
        knownAt.retainAll(now);
        if (!now.equals(seen)) pauseMillis = PAUSE_MILLIS;
        seen = now;
        if (knownAt.containsAll(now) || sinceMillis < pauseMillis) return false;
        pauseMillis = Math.min(2 * pauseMillis, PAUSE_MAX_MILLIS);
        return true;
    }
}
