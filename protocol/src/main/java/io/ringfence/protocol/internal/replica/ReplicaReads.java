package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.log.Gap;
import io.ringfence.protocol.internal.log.Log;
import java.util.Optional;

/** The rules for reads that a replica serves from its own state. */
public final class ReplicaReads {
    /** What to do about a read now. */
    public sealed interface Verdict {
        /** Serve the read once the committed index {@code at} is applied. */
        record Run(Index at) implements Verdict {}

        /** Check again later. */
        record Wait() implements Verdict {}

        /** Reject the read. */
        record Refuse(Rejection rejection) implements Verdict {}
    }

    /**
     * What a read has to see.
     *
     * @param epoch zero when only the index is known
     * @param index zero when any state will do
     * @param committed the commit index at some time after the read arrived; empty while unknown
     */
    public record Wanted(Term epoch, Index index, Optional<Index> committed) {}

    private static final Verdict WAIT = new Verdict.Wait();

    private ReplicaReads() {}

    /**
     * Decides on a read. A replica that is damaged or being rebuilt serves none.
     *
     * @param applied the last entry that the state machine applied
     */
    public static Verdict judge(ReplicaState s, EntryId applied, Wanted wanted) {
        if (!s.standing().isVoter()) {
            return notServing("the replica " + s.replica() + " has no state to read from now");
        }
        Index index = wanted.index();
        for (Gap gap : s.log().origin().gaps()) {
            if (!gap.has(index)) continue;
            String why = "it was recovered from entry " + gap.after();
            return fromAnotherHistory(index.toString(), why);
        }
        if (index.isAfter(applied.index())) {
            if (wanted.committed().isEmpty()) return WAIT;
            Index committed = wanted.committed().get();
            if (!index.isAfter(committed)) {
                return isOfThisHistory(s, wanted) ? new Verdict.Run(index) : WAIT;
            }
            return fromAnotherHistory(index.toString(), "only " + committed + " are committed");
        }
        if (applied.equals(EntryId.ZERO)) {
            return notServing("the replica " + s.replica() + " applied nothing yet");
        }
        Optional<EntryId> here = contradiction(s.log(), wanted);
        if (here.isPresent()) {
            String entry = wanted.epoch() + "/" + index;
            return fromAnotherHistory(entry, "the one here is " + here.get());
        }
        return new Verdict.Run(applied.index());
    }

    /**
     * Whether a committed index is known to belong to this group's history before it is applied
     * here. The gaps of a restored group arrive with its first snapshot, and only the log shows
     * where an earlier epoch ended.
     */
    private static boolean isOfThisHistory(ReplicaState s, Wanted wanted) {
        return GroupRecovery.missingOrigin(s).isEmpty()
                && (wanted.epoch().equals(Term.ZERO) || wanted.epoch().equals(s.term()));
    }

    /** For a compacted entry, all that is known is that its epoch is at most that of the base. */
    private static Optional<EntryId> contradiction(Log log, Wanted wanted) {
        boolean named = !wanted.epoch().equals(Term.ZERO);
        if (!named) return Optional.empty();
        if (wanted.index().isBefore(log.base().index())) {
            return Optional.of(log.base()).filter(b -> wanted.epoch().isAfter(b.epoch()));
        }
        return log.idAt(wanted.index()).filter(id -> !id.epoch().equals(wanted.epoch()));
    }

    private static Verdict notServing(String reason) {
        return new Verdict.Refuse(new Rejection.NotServing(reason));
    }

    private static Verdict fromAnotherHistory(String entry, String why) {
        String sentence = "entry " + entry + " is from another history than this group's: " + why;
        return new Verdict.Refuse(new Rejection.BadRequest(sentence));
    }
}
