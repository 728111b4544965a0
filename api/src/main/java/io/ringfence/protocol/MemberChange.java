package io.ringfence.protocol;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A membership change that an operator requests. Repeating a completed change succeeds at once, and
 * changes nothing.
 */
public sealed interface MemberChange {
    /** These replicas receive the log from now on, and do not vote. */
    record Add(SortedSet<ReplicaId> replicas) implements MemberChange {
        public Add {
            replicas = nonEmpty(replicas);
        }
    }

    /** These learners become voters as soon as they have caught up. */
    record Promote(SortedSet<ReplicaId> replicas) implements MemberChange {
        public Promote {
            replicas = nonEmpty(replicas);
        }
    }

    /** These voters and learners leave the group. */
    record Remove(SortedSet<ReplicaId> replicas) implements MemberChange {
        public Remove {
            replicas = nonEmpty(replicas);
        }
    }

    /**
     * Replaces a voter with another replica in one change. The new replica first becomes a learner,
     * if it is not one yet.
     */
    record Replace(ReplicaId voter, ReplicaId with) implements MemberChange {
        public Replace {
            if (voter.equals(with)) {
                throw new IllegalArgumentException(voter + " cannot take its own place");
            }
        }
    }

    /** This voter becomes a learner. */
    record Demote(ReplicaId voter) implements MemberChange {}

    static MemberChange add(String... replicas) {
        return new Add(ids(replicas));
    }

    static MemberChange promote(String... replicas) {
        return new Promote(ids(replicas));
    }

    static MemberChange remove(String... replicas) {
        return new Remove(ids(replicas));
    }

    static MemberChange replace(String voter, String with) {
        return new Replace(ReplicaId.of(voter), ReplicaId.of(with));
    }

    private static SortedSet<ReplicaId> ids(String... replicas) {
        return new TreeSet<>(List.of(replicas).stream().map(ReplicaId::of).toList());
    }

    private static SortedSet<ReplicaId> nonEmpty(SortedSet<ReplicaId> replicas) {
        if (replicas.isEmpty()) {
            throw new IllegalArgumentException("a membership change needs at least one replica");
        }
        return Collections.unmodifiableSortedSet(new TreeSet<>(replicas));
    }
}
