package io.ringfence.internal.runtime;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Tells that this node was let in by a member that ended before its gossip told the others. Akka
 * ignores the gossip of a node that it does not know, so this one has to join again.
 */
final class UnknownMember {
    /** Five rounds of gossip. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A member gets further only after all that can be reached have seen it. */
    private static final Set<MemberStatus> NEW =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp());

    private final Set<Address> knownTo = new HashSet<>();
    private OptionalLong unknownSinceNanos = OptionalLong.empty();

    /**
     * Whether it reached full members for long enough, and none of them knows it. Asked repeatedly.
     *
     * @param seenBy the nodes that have seen this node's present state of the cluster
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
        return nowNanos - unknownSinceNanos.getAsLong() >= PATIENCE.toNanos();
    }
}
