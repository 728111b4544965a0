package io.ringfence.internal.node.membership;

import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides what a replica does when it meets a replica of another group of its name (ADR 0077). The
 * group that already serves in the cluster stays. If neither does, the later one gets to serve.
 */
final class Precedence {
    /** What a replica has done since its node joined the cluster. The names are sent to peers. */
    enum Activity {
        /** It has not seen its group serve yet. */
        STARTING,
        /** It takes no part in its group, because of another group. */
        WAITING,
        /** It has seen its group serve. This lasts through elections and lost quorums. */
        SERVING,
        /** Like {@link #SERVING}, but the group is frozen for a change of its partitions. */
        FROZEN,
        STOPPED,
        /** Its node runs a build that does not say. */
        UNKNOWN
    }

    /** In the order of severity. */
    enum Decision {
        PROCEED,
        WAIT,
        STOP
    }

    /**
     * One replica, as its node describes it.
     *
     * @param lastEntryMillis the replicated time of the last entry in its log
     * @param joined lower for a node that joined the cluster earlier
     */
    record Replica(GroupIdentity identity, Activity activity, long lastEntryMillis, int joined) {}

    private static final Comparator<Replica> SENIORITY =
            Comparator.comparingInt(Replica::joined)
                    .thenComparingLong(replica -> replica.identity().generation())
                    .thenComparing(replica -> replica.identity().nonce());

    private Precedence() {}

    /**
     * Returns whether {@code own} proceeds, waits or stops. The other node applies the same rule.
     *
     * @param all the replicas of that name in the cluster, including {@code own}
     * @param rival a stranger to {@code own}
     */
    static Decision decide(Replica own, List<Replica> all, Replica rival) {
        if (rival.activity() == Activity.STOPPED) return Decision.PROCEED;
        GroupIdentity ours = own.identity();
        GroupIdentity theirs = rival.identity();
        Optional<Replica> senior =
                all.stream()
                        .filter(each -> each.identity().equals(ours) && holdsPlace(each, theirs))
                        .min(SENIORITY);
        if (rival.activity() == Activity.UNKNOWN) {
            return theirs.isFinal() && senior.isEmpty() ? Decision.STOP : Decision.PROCEED;
        }
        if (holdsPlace(rival, ours)) {
            // Both serve only if their nodes could not reach one another at first.
            boolean first = senior.filter(ally -> SENIORITY.compare(ally, rival) < 0).isPresent();
            return first ? Decision.PROCEED : Decision.STOP;
        }
        return senior.isEmpty() && mustWait(ours, rival) ? Decision.WAIT : Decision.PROCEED;
    }

    /** Whether that replica's group keeps the other group out of the cluster. */
    private static boolean holdsPlace(Replica replica, GroupIdentity other) {
        return switch (replica.activity()) {
            case SERVING -> true;
            case FROZEN, UNKNOWN -> replica.identity().generation() >= other.generation();
            case STARTING, WAITING, STOPPED -> false;
        };
    }

    /** Neither group holds the place yet, and at most one of them may take it. */
    private static boolean mustWait(GroupIdentity ours, Replica rival) {
        // The later group may still meet a node of this one that serves, so nothing stops yet.
        if (rival.identity().supersedes(ours)) return true;
        if (rival.activity() != Activity.STARTING) return false;
        if (ours.supersedes(rival.identity())) return true;
        // A group that has written since the restore was not replaced, and is only restarting.
        long restoredMillis = TimeUnit.MICROSECONDS.toMillis(ours.generation());
        return !ours.isFinal() && rival.lastEntryMillis() > restoredMillis;
    }
}
