package io.ringfence.internal.membership;

import io.ringfence.protocol.ReplicaId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which members a quorum of the voters cannot reach, from what each voter reported
 * recently. Time comes in with every call.
 *
 * @param <M> a member of the cluster
 */
final class ReachabilityQuorum<M> {
    private final ReplicaId self;
    private final long freshMillis;
    private final Map<ReplicaId, Word<M>> words = new HashMap<>();

    /** What the voter at that member reported. */
    private record Word<M>(M at, Set<M> unreached, long atMillis) {}

    /**
     * @param self the voter on this node
     * @param freshMillis how long a report counts
     */
    ReachabilityQuorum(ReplicaId self, long freshMillis) {
        this.self = self;
        this.freshMillis = freshMillis;
    }

    /** Only the last report of a voter counts. */
    void hear(ReplicaId voter, M at, Collection<M> unreached, long nowMillis) {
        words.put(voter, new Word<>(at, Set.copyOf(unreached), nowMillis));
    }

    /**
     * Members that this voter and a majority of the voters cannot reach. Only voters count that
     * this one reaches, and that reach it. So after a pause of all nodes nobody is downed, and a
     * node that misses all others counts only for itself.
     */
    Set<M> condemned(Set<ReplicaId> voters, long nowMillis) {
        Set<M> condemned = new HashSet<>();
        Optional<Word<M>> own = fresh(self, nowMillis);
        if (own.isEmpty() || !voters.contains(self)) return condemned;
        int quorum = voters.size() / 2 + 1;
        List<Word<M>> beside = beside(own.get(), voters, nowMillis);
        for (M member : own.get().unreached()) {
            long accusers =
                    beside.stream().filter(word -> word.unreached().contains(member)).count();
            if (accusers >= quorum) condemned.add(member);
        }
        return condemned;
    }

    /**
     * Members that this voter cannot reach, but another voter can, which is connected in both
     * directions. A link is cut, and no node is dead. Never includes {@link #condemned} members.
     */
    Set<M> vouchedFor(Set<ReplicaId> voters, long nowMillis) {
        Set<M> vouchedFor = new HashSet<>();
        Optional<Word<M>> own = fresh(self, nowMillis);
        if (own.isEmpty() || !voters.contains(self)) return vouchedFor;
        List<Word<M>> beside = beside(own.get(), voters, nowMillis);
        for (M member : own.get().unreached()) {
            if (beside.stream().anyMatch(word -> !word.unreached().contains(member))) {
                vouchedFor.add(member);
            }
        }
        vouchedFor.removeAll(condemned(voters, nowMillis));
        return vouchedFor;
    }

    /**
     * Whether neither the reachable nor the unreachable voters are a majority, because the rest was
     * downed. Nobody could agree on anything then, and Akka lets nobody join while a member is
     * unreachable.
     */
    boolean isQuorumLost(Set<ReplicaId> voters, Set<ReplicaId> reached, Set<ReplicaId> missed) {
        int quorum = voters.size() / 2 + 1;
        return voters.contains(self) && reached.size() < quorum && missed.size() < quorum;
    }

    /** Whether any of the voters cannot reach somebody. */
    boolean isAnybodyMissed(Set<ReplicaId> voters, long nowMillis) {
        for (ReplicaId voter : voters) {
            Word<M> word = words.get(voter);
            if (word != null && isFresh(word, nowMillis) && !word.unreached().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private List<Word<M>> beside(Word<M> own, Set<ReplicaId> voters, long nowMillis) {
        return voters.stream()
                .flatMap(voter -> fresh(voter, nowMillis).stream())
                .filter(word -> isBeside(own, word))
                .toList();
    }

    private static <M> boolean isBeside(Word<M> own, Word<M> other) {
        return !own.unreached().contains(other.at()) && !other.unreached().contains(own.at());
    }

    private Optional<Word<M>> fresh(ReplicaId voter, long nowMillis) {
        return Optional.ofNullable(words.get(voter)).filter(word -> isFresh(word, nowMillis));
    }

    private boolean isFresh(Word<M> word, long nowMillis) {
        return nowMillis - word.atMillis() <= freshMillis;
    }
}
