package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a stopped node has of one group. It consists of plain values, because operators carry it to
 * the other nodes in a file.
 *
 * @param damage why the log is not trusted; empty if it is
 * @param groupNonce tells groups of one name apart; empty while the replica is in none
 * @param epoch with {@code index}, the last entry
 * @param stampMillis the replicated time of that entry
 * @param voters by the latest membership in the log, each with its incarnation
 * @param before the outgoing voters during a membership change
 * @param members all voters and learners
 */
public record ReplicaFinding(
        String node,
        Kind kind,
        String damage,
        String groupNonce,
        String incarnation,
        long epoch,
        long index,
        long stampMillis,
        SortedMap<String, String> voters,
        SortedMap<String, String> before,
        List<String> members) {
    /** In the order of preference among equal logs. */
    public enum Kind {
        /** It is a recovery source already. */
        SOURCE,
        /** A voter or a learner whose data is sound. */
        MEMBER,
        /** It has its own log, which an operator may accept. */
        QUARANTINED,
        /** It is uninitialized, is being rebuilt, or has no intact snapshot. */
        UNUSABLE
    }

    /** {@code flaw} says why no snapshot restores the replica's state machine. */
    public static ReplicaFinding of(ReplicaState s, Optional<String> flaw) {
        Optional<Members> members = s.founding().map(s.log().memberHistory()::members);
        Optional<String> rebuild =
                s.standing().isRecovering() ? Optional.of("it is being rebuilt") : Optional.empty();
        return new ReplicaFinding(
                s.replica().name(),
                flaw.isPresent() ? Kind.UNUSABLE : kindOf(s),
                flaw.or(s.recovery()::quarantine).or(() -> rebuild).orElse(""),
                s.founding().map(founding -> founding.group().nonce()).orElse(""),
                s.standing().incarnation().toString(),
                s.log().lastId().epoch().value(),
                s.log().lastId().index().value(),
                s.log().stampMillis(),
                texts(members.map(Members::voters).orElseGet(TreeMap::new)),
                texts(members.map(Members::before).orElseGet(TreeMap::new)),
                members.stream().flatMap(m -> m.all().stream()).map(ReplicaId::name).toList());
    }

    private static Kind kindOf(ReplicaState s) {
        if (s.isRecoverySource()) return Kind.SOURCE;
        if (s.standing().isVoter()) return Kind.MEMBER;
        return GroupRecovery.refusal(s, true).isEmpty() ? Kind.QUARANTINED : Kind.UNUSABLE;
    }

    private static SortedMap<String, String> texts(Map<ReplicaId, Incarnation> voters) {
        SortedMap<String, String> texts = new TreeMap<>();
        voters.forEach((voter, incarnation) -> texts.put(voter.name(), incarnation.toString()));
        return texts;
    }

    public EntryId last() {
        return EntryId.of(epoch, index);
    }

    public boolean hasEntries() {
        return index > 0;
    }

    /** Whether this replica's vote would count for a leader with that log (Raft §5.4.1). */
    boolean elects(ReplicaFinding log) {
        return kind == Kind.MEMBER
                && groupNonce.equals(log.groupNonce)
                && incarnation.equals(log.voters.getOrDefault(node, log.before.get(node)))
                && last().compareTo(log.last()) <= 0;
    }

    Quorum quorum() {
        Quorum majority = majorityOf(voters);
        return before.isEmpty() ? majority : majority.and(majorityOf(before));
    }

    private static Quorum majorityOf(SortedMap<String, String> some) {
        return Quorum.majorityOf(some.keySet().stream().map(ReplicaId::of).toList());
    }
}
