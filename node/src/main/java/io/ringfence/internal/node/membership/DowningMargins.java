package io.ringfence.internal.node.membership;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Measures for how long a quorum of the voters has been unable to reach each member. Time without
 * such a quorum does not count, and neither does a pause of this process: afterwards all heartbeats
 * seem overdue, because they wait to be read.
 *
 * @param <M> a member of the cluster
 */
final class DowningMargins<M> {
    private final long lateMillis;
    private final long graceMillis;
    private final Map<M, Long> elapsedMillis = new HashMap<>();
    private Set<M> condemned = Set.of();
    private long updatedAtMillis;
    private long graceEndMillis;

    /**
     * @param lateMillis a longer gap between two updates counts as a pause of this process
     * @param graceMillis how long the margins stay frozen after such a pause
     */
    DowningMargins(long lateMillis, long graceMillis) {
        this.lateMillis = lateMillis;
        this.graceMillis = graceMillis;
    }

    /**
     * @param missed the members that no voter is known to reach; all others start from zero again
     * @param condemned the subset that a quorum cannot reach now
     */
    void update(Set<M> missed, Set<M> condemned, long nowMillis) {
        if (nowMillis - updatedAtMillis > lateMillis) graceEndMillis = nowMillis + graceMillis;
        long stepMillis = Math.max(0, nowMillis - Math.max(updatedAtMillis, graceEndMillis));
        this.condemned.forEach(member -> elapsedMillis.merge(member, stepMillis, Long::sum));
        elapsedMillis.keySet().retainAll(missed);
        this.condemned = Set.copyOf(condemned);
        updatedAtMillis = nowMillis;
    }

    long elapsedMillis(M member) {
        return elapsedMillis.getOrDefault(member, 0L);
    }
}
