package io.ringfence.protocol;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of a group: the replicas that vote, each as one incarnation, and the learners, which
 * receive the log and do not vote.
 *
 * @param voters the voters; while they change, those after the change
 * @param before while the voters change, those before the change: a quorum is then a majority of
 *     both. Empty otherwise
 * @param learners each with its target role
 */
public record Members(
        SortedMap<ReplicaId, Incarnation> voters,
        SortedMap<ReplicaId, Incarnation> before,
        SortedMap<ReplicaId, Aim> learners) {
    /**
     * The target role of a learner, which it takes as soon as it has caught up.
     *
     * @param votes whether it becomes a voter
     * @param inPlaceOf the voter that leaves in the same change
     */
    public record Aim(boolean votes, Optional<ReplicaId> inPlaceOf) {
        /** It stays a learner. */
        public static final Aim NONE = new Aim(false, Optional.empty());

        public static final Aim TO_VOTE = new Aim(true, Optional.empty());

        public Aim {
            if (!votes && inPlaceOf.isPresent()) {
                throw new IllegalArgumentException("only a voter replaces " + inPlaceOf.get());
            }
        }

        public static Aim toReplace(ReplicaId voter) {
            return new Aim(true, Optional.of(voter));
        }
    }

    public Members {
        voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
        before = Collections.unmodifiableSortedMap(new TreeMap<>(before));
        learners = Collections.unmodifiableSortedMap(new TreeMap<>(learners));
        if (voters.isEmpty()) throw new IllegalArgumentException("a group has at least one voter");
        for (ReplicaId learner : learners.keySet()) {
            if (voters.containsKey(learner) || before.containsKey(learner)) {
                throw new IllegalArgumentException(
                        learner + " cannot be both a voter and a learner");
            }
        }
    }

    /** Whether a joint consensus is in progress, in which the old voters count too. */
    public boolean areChanging() {
        return !before.isEmpty();
    }

    /** The incarnation as which a replica votes, before or after the change. */
    public Optional<Incarnation> voter(ReplicaId replica) {
        return Optional.ofNullable(voters.get(replica))
                .or(() -> Optional.ofNullable(before.get(replica)));
    }

    /** All replicas that receive the log. */
    public SortedSet<ReplicaId> all() {
        SortedSet<ReplicaId> all = new TreeSet<>(voters.keySet());
        all.addAll(before.keySet());
        all.addAll(learners.keySet());
        return all;
    }

    /** Returns these members after voters were readmitted as the given incarnations. */
    public Members readmitted(Map<ReplicaId, Incarnation> incarnations) {
        if (incarnations.isEmpty()) return this;
        return new Members(newer(voters, incarnations), newer(before, incarnations), learners);
    }

    private static SortedMap<ReplicaId, Incarnation> newer(
            SortedMap<ReplicaId, Incarnation> voters, Map<ReplicaId, Incarnation> incarnations) {
        SortedMap<ReplicaId, Incarnation> newer = new TreeMap<>(voters);
        newer.replaceAll((replica, known) -> incarnations.getOrDefault(replica, known));
        return newer;
    }
}
