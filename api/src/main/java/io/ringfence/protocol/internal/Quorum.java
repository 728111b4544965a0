package io.ringfence.protocol.internal;

import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Defines which sets of replicas can make a decision. Any two such sets share a voter.
 *
 * @param needed how many of the voters are required
 * @param also during a membership change, a second quorum that has to be met as well
 */
public record Quorum(Collection<ReplicaId> voters, int needed, Optional<Quorum> also) {
    public Quorum(Collection<ReplicaId> voters, int needed) {
        this(voters, needed, Optional.empty());
    }

    public static Quorum majorityOf(Collection<ReplicaId> voters) {
        return new Quorum(voters, voters.size() / 2 + 1);
    }

    /** Both this and {@code other} have to be met. */
    public Quorum and(Quorum other) {
        return new Quorum(voters, needed, Optional.of(other));
    }

    /** All voters, including the old ones during a membership change. */
    public Set<ReplicaId> all() {
        Set<ReplicaId> all = new TreeSet<>(voters);
        also.ifPresent(other -> all.addAll(other.all()));
        return all;
    }

    /** Whether these replicas form a quorum. Non-voters are ignored. */
    public boolean isMetBy(Set<ReplicaId> replicas) {
        int counted = 0;
        for (ReplicaId voter : voters) if (replicas.contains(voter)) counted++;
        return counted >= needed && (also.isEmpty() || also.get().isMetBy(replicas));
    }

    /** The highest value that enough voters have reached; empty when too few have any. */
    public <V extends Comparable<? super V>> Optional<V> reached(Map<ReplicaId, V> values) {
        List<V> counted = new ArrayList<>(voters.size());
        for (ReplicaId voter : voters) {
            V value = values.get(voter);
            if (value != null) counted.add(value);
        }
        if (counted.size() < needed) return Optional.empty();
        counted.sort(Collections.reverseOrder());
        V here = counted.get(needed - 1);
        if (also.isEmpty()) return Optional.of(here);
        return also.get().reached(values).map(there -> there.compareTo(here) < 0 ? there : here);
    }

    /** A majority of the voters, and during a membership change also of the old voters. */
    public static Quorum of(Members members) {
        Quorum majority = majorityOf(members.voters().keySet());
        return members.areChanging()
                ? majority.and(majorityOf(members.before().keySet()))
                : majority;
    }
}
