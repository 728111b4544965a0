package io.ringfence.internal.node.runtime;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Detects that this node was admitted by a member that stopped before it had gossiped the join.
 * Akka ignores gossip from unknown nodes, so this node has to join again.
 */
final class UnknownMember {
    /** Five rounds of gossip. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A member leaves these states only after all reachable members have seen it. */
    private static final Set<MemberStatus> NEW =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp());

    private final Set<Address> knownTo = new HashSet<>();
    private OptionalLong unknownSinceNanos = OptionalLong.empty();

    /**
     * Whether this node has reached {@code Up} members for long enough, and none of them knows it.
     * Called periodically.
     *
     * @param seenBy the nodes that have seen this node's current cluster state
     */
    boolean staysUnknown(Member self, Set<Member> reached, Set<Address> seenBy, long nowNanos) {
        knownTo.addAll(seenBy);
        List<Address> others =
                reached.stream()
                        .filter(member -> member.status().equals(MemberStatus.up()))
                        .map(Member::address)
                        .toList();
        boolean unknown =
                NEW.contains(self.status())
                        && !others.isEmpty()
                        && others.stream().noneMatch(knownTo::contains);
        if (!unknown) {
            unknownSinceNanos = OptionalLong.empty();
            return false;
        }
        if (unknownSinceNanos.isEmpty()) unknownSinceNanos = OptionalLong.of(nowNanos);
        return nowNanos - unknownSinceNanos.getAsLong() >= TIMEOUT.toNanos();
    }
}
