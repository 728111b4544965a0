package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.SessionLimits;
import java.util.List;
import java.util.Optional;

/**
 * One client's session: the results of its commands that it may send again. Immutable.
 *
 * @param id the entry that opened it
 * @param aliveAtMillis in steady time, when its newest command was applied
 * @param acknowledgedBelow commands below this number are forgotten, and never executed
 * @param answers sorted by sequence number
 */
public record Session(
        EntryId id,
        SessionLimits limits,
        long aliveAtMillis,
        long acknowledgedBelow,
        List<Answer> answers) {
    /** The outcome of a command. */
    public record Answer(long sequence, Remembered what) {}

    public Session {
        answers = Answers.of(answers);
    }

    static Session opened(EntryId id, SessionLimits limits, long steadyMillis) {
        return new Session(id, limits, steadyMillis, 1, List.of());
    }

    public boolean isExpired(long steadyMillis) {
        return leftMillis(steadyMillis) <= 0;
    }

    /** How long until it expires without a command. */
    long leftMillis(long steadyMillis) {
        return limits.ttlMillis() - (steadyMillis - aliveAtMillis) + 1;
    }

    /** Renews the session, and forgets the results that the command acknowledges. */
    Session renewed(InSession command, long steadyMillis) {
        long below = Math.max(acknowledgedBelow, command.acknowledgedBelow());
        int forgotten = below == acknowledgedBelow ? 0 : stored().firstFrom(below);
        return new Session(id, limits, steadyMillis, below, stored().withoutFirst(forgotten));
    }

    /** The earlier outcome of the command with that number. */
    public Optional<Remembered> resultOf(long sequence) {
        if (sequence < acknowledgedBelow) {
            return Optional.of(
                    new Remembered.Lost(
                            "command "
                                    + sequence
                                    + " of session "
                                    + id
                                    + " was acknowledged, and what it came to forgotten"));
        }
        int at = stored().firstFrom(sequence);
        boolean there = at < answers.size() && answers.get(at).sequence() == sequence;
        return there ? Optional.of(answers.get(at).what()) : Optional.empty();
    }

    /** Why the session cannot store another result; empty if it can. */
    Optional<String> whyFull() {
        boolean full = answers.size() >= limits.repliesMax() || bytes() >= limits.replyBytesMax();
        if (!full) return Optional.empty();
        return Optional.of(
                "session "
                        + id
                        + " remembers "
                        + answers.size()
                        + " replies: acknowledge those below a number, with any command");
    }

    Session with(long sequence, Remembered what) {
        Remembered kept = what;
        if (what.sizeBytes() > limits.replyBytesMax()) {
            kept = new Remembered.Lost("applied, but its reply is too large to be remembered");
        }
        Answers more = stored().with(stored().firstFrom(sequence), new Answer(sequence, kept));
        return new Session(id, limits, aliveAtMillis, acknowledgedBelow, more);
    }

    Session purged(Index upTo) {
        List<Answer> left =
                answers.stream().map(a -> new Answer(a.sequence(), a.what().purged(upTo))).toList();
        return new Session(id, limits, aliveAtMillis, acknowledgedBelow, left);
    }

    /** An upper bound on the memory that the stored results take. */
    public long bytes() {
        return stored().bytes();
    }

    /** What a command frees that acknowledges the results below that number. */
    public long bytesBelow(long sequence) {
        return stored().bytesOfFirst(stored().firstFrom(sequence));
    }

    private Answers stored() {
        return (Answers) answers;
    }
}
