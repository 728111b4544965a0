package io.ringfence.protocol.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.log.Gap;
import io.ringfence.protocol.log.Log;
import java.util.Optional;

/** The rules of reads that a replica answers from its own state. */
public final class ReplicaReads {
    /** What to do about a read now. */
    public sealed interface Verdict {
        /** Answer it once all up to there is applied, which will come. */
        record Run(Index at) implements Verdict {}

        /** Look again later. */
        record Wait() implements Verdict {}

        /** Tell why not. */
        record Refuse(Rejection rejection) implements Verdict {}
    }

    /**
     * What a read has to see.
     *
     * @param epoch zero when only the index is known
     * @param index zero when any state will do
     * @param committed how far the log was committed after the read arrived; empty while that is
     *     unknown
     */
    public record Wanted(Term epoch, Index index, Optional<Index> committed) {}

    private static final Verdict WAIT = new Verdict.Wait();

    private ReplicaReads() {}

    /**
     * A damaged state answers nothing, nor does one that was wiped and is being received.
     *
     * @param applied the last entry that the replica's machine applied
     */
    public static Verdict judge(ReplicaState s, EntryId applied, Wanted wanted) {
        if (!s.standing().isVoter()) {
            return notHere("the replica " + s.replica() + " has no state to read from now");
        }
        Index index = wanted.index();
        for (Gap gap : s.log().origin().gaps()) {
            if (!gap.has(index)) continue;
            String why = "it was recovered from entry " + gap.after();
            return ofAnotherHistory(index.toString(), why);
        }
        if (index.isAfter(applied.index())) {
            if (wanted.committed().isEmpty()) return WAIT;
            Index committed = wanted.committed().get();
            if (!index.isAfter(committed)) {
                return isOfThisHistory(s, wanted) ? new Verdict.Run(index) : WAIT;
            }
            return ofAnotherHistory(index.toString(), "only " + committed + " are committed");
        }
        if (applied.equals(EntryId.ZERO)) {
            return notHere("the replica " + s.replica() + " applied nothing yet");
        }
        Optional<EntryId> here = contradiction(s.log(), wanted);
        if (here.isPresent()) {
            String entry = wanted.epoch() + "/" + index;
            return ofAnotherHistory(entry, "the one here is " + here.get());
        }
        return new Verdict.Run(applied.index());
    }

    /**
     * Whether that is certain of a committed index before it is applied here. The gaps of a
     * restored group come with its first state, and only the log shows where an earlier epoch
     * ended.
     */
    private static boolean isOfThisHistory(ReplicaState s, Wanted wanted) {
        return FoundingAnew.lacking(s).isEmpty()
                && (wanted.epoch().equals(Term.ZERO) || wanted.epoch().equals(s.term()));
    }

    /** Of entries that were cut off the log, only their order is known. */
    private static Optional<EntryId> contradiction(Log log, Wanted wanted) {
        boolean named = !wanted.epoch().equals(Term.ZERO);
        if (!named) return Optional.empty();
        if (wanted.index().isBefore(log.base().index())) {
            return Optional.of(log.base()).filter(b -> wanted.epoch().isAfter(b.epoch()));
        }
        return log.idAt(wanted.index()).filter(id -> !id.epoch().equals(wanted.epoch()));
    }

    private static Verdict notHere(String reason) {
        return new Verdict.Refuse(new Rejection.NotServing(reason));
    }

    private static Verdict ofAnotherHistory(String entry, String why) {
        String sentence = "entry " + entry + " is of another history than this group's: " + why;
        return new Verdict.Refuse(new Rejection.BadRequest(sentence));
    }
}
