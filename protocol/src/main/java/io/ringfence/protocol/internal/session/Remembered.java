package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Content;

/** The result of a session's command, kept for as long as the client may send it again. */
public sealed interface Remembered {
    /** The command was applied by that entry, with this encoded reply. */
    record Kept(EntryId at, Payload reply) implements Remembered {}

    /** The state machine threw an exception with this message, and its state is unchanged. */
    record Failed(String message) implements Remembered {}

    /** The reply is unavailable for this reason, and the command is never applied again. */
    record Lost(String why) implements Remembered {}

    /** The result that a session stores for a decision. */
    public static Remembered of(EntryId at, Content.Decided decided) {
        if (decided.refusal().isPresent()) return new Failed(decided.refusal().get());
        if (decided.session().isEmpty()) return new Kept(at, decided.reply());
        // A slice would keep the whole append in the heap for as long as the session lives.
        return new Kept(at, Payload.wrap(decided.reply().toByteArray()));
    }

    /**
     * Without what the state machine wrote up to that entry. A failure names no entry, so it always
     * loses its message. These texts are replicated state.
     */
    default Remembered purged(Index upTo) {
        if (this instanceof Failed) return new Failed("the reason was purged");
        boolean old = this instanceof Kept kept && !kept.at().index().isAfter(upTo);
        return old ? new Lost("applied, but its reply was purged") : this;
    }

    /** An upper bound on the memory that the result takes, equal on every replica. */
    default long sizeBytes() {
        int overhead = 64;
        if (this instanceof Kept r) return (long) overhead + r.reply().size();
        // At most three bytes of UTF-8 for a char.
        if (this instanceof Failed r) return overhead + 3L * r.message().length();
        if (this instanceof Lost r) return overhead + 3L * r.why().length();
        throw new AssertionError("no size of " + this);
    }
}
