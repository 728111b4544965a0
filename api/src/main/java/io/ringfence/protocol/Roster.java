package io.ringfence.protocol;

import java.util.List;
import java.util.TreeSet;

/**
 * The group as its operator configured it: a name and the replicas that found it. All of these must
 * be given the same; who differs is refused with both named. Who votes after that, the log says.
 *
 * @param voters sorted, without duplicates; none for a replica that joins a group that exists
 */
public record Roster(String group, List<ReplicaId> voters) {
    public Roster {
        if (group.isEmpty()) throw new IllegalArgumentException("a group has a name");
        TreeSet<ReplicaId> sorted = new TreeSet<>(voters);
        if (sorted.size() != voters.size()) {
            throw new IllegalArgumentException("a voter is named twice in " + voters);
        }
        voters = List.copyOf(sorted);
    }

    public static Roster of(String group, String... voters) {
        return new Roster(group, List.of(voters).stream().map(ReplicaId::of).toList());
    }

    /** Of a replica that joins a group that exists, and founds nothing. */
    public static Roster joining(String group) {
        return new Roster(group, List.of());
    }

    public boolean isJoining() {
        return voters.isEmpty();
    }

    /** The number of voters in a majority. */
    public int quorum() {
        return majority().needed();
    }

    public Quorum majority() {
        return Quorum.majorityOf(voters);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(group).append('[');
        for (int i = 0; i < voters.size(); i++) {
            text.append(i == 0 ? "" : ",").append(voters.get(i));
        }
        return text.append(']').toString();
    }
}
