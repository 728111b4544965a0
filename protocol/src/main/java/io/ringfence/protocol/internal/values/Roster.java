package io.ringfence.protocol.internal.values;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import java.util.List;
import java.util.TreeSet;

/**
 * A group's configured name and initial voters. All initial voters must have the same roster; a
 * mismatch is rejected with a message that names both rosters. After the bootstrap, the log defines
 * the voters.
 *
 * @param voters sorted, without duplicates; empty for a replica that joins an existing group
 */
public record Roster(String group, List<ReplicaId> voters) {
    public Roster {
        if (group.isEmpty()) throw new IllegalArgumentException("a group's name must not be empty");
        TreeSet<ReplicaId> sorted = new TreeSet<>(voters);
        if (sorted.size() != voters.size()) {
            throw new IllegalArgumentException("a voter is named twice in " + voters);
        }
        voters = List.copyOf(sorted);
    }

    public static Roster of(String group, String... voters) {
        return new Roster(group, List.of(voters).stream().map(ReplicaId::of).toList());
    }

    /** The roster of a replica that joins an existing group, and never bootstraps one. */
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
