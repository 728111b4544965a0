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
 * Decides which members a quorum of the voters cannot reach, from each voter's recent report. The
 * caller supplies the time.
 *
 * @param <M> a member of the cluster
 */
final class ReachabilityQuorum<M> {
    private final ReplicaId self;
    private final long freshMillis;
    private final Map<ReplicaId, Word<M>> words = new HashMap<>();

    /** The report of the voter on the member {@code at}. */
    private record Word<M>(M at, Set<M> unreached, long atMillis) {}

    /** Reports expire after {@code ttlMillis}. */
    ReachabilityQuorum(ReplicaId self, long freshMillis) {
        this.self = self;
        this.freshMillis = freshMillis;
    }

    /** Only the last report of a voter counts. */
    void hear(ReplicaId voter, M at, Collection<M> unreached, long nowMillis) {
        words.put(voter, new Word<>(at, Set.copyOf(unreached), nowMillis));
    }

    /**
     * Members that neither this voter nor a majority of the voters can reach. A report counts only
     * if its voter and this one reach each other. So no member is downed after a pause of all
     * nodes, and an isolated node has only its own vote.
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
     * Members that this voter cannot reach, but that a voter connected to it in both directions
     * can: a link is down, not a node. Never includes {@link #condemned} members.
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
     * downed. No quorum could agree on a downing then, and Akka admits no node while a member is
     * unreachable.
     */
    boolean isQuorumLost(Set<ReplicaId> voters, Set<ReplicaId> reached, Set<ReplicaId> missed) {
        int quorum = voters.size() / 2 + 1;
        return voters.contains(self) && reached.size() < quorum && missed.size() < quorum;
    }

    /** Whether any voter reports an unreachable member. */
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
