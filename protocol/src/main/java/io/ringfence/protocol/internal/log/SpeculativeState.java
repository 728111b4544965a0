package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.Optional;

/**
 * The speculative state in which a leader handles commands. For an event-sourced state machine, it
 * is the state after all entries of the leader's log, committed or not, and is discarded when the
 * epoch ends. Immutable; for one thread at a time.
 */
public interface SpeculativeState {
    /** Appends each command unchanged. */
    SpeculativeState COMMANDS =
            new SpeculativeState() {
                @Override
                public Prepared decide(Entry command, int version) {
                    return new Prepared(command, this);
                }

                @Override
                public SpeculativeState after(Entry entry) {
                    return this;
                }
            };

    /**
     * An entry that is to be appended, and the state after it.
     *
     * @param entry has the command's id and time
     * @param rejection present if the entry must not be appended, because a retry can succeed
     */
    record Prepared(Entry entry, SpeculativeState after, Optional<Rejection> rejection) {
        public Prepared(Entry entry, SpeculativeState after) {
            this(entry, after, Optional.empty());
        }
    }

    /**
     * The state in which decisions wait unless those readers can read them; this one if it is so.
     */
    default SpeculativeState readBy(TypeReaders readers) {
        return this;
    }

    /**
     * Decides on the next command.
     *
     * @param command as an entry that was never appended
     * @param version the active state machine version
     */
    Prepared decide(Entry command, int version);

    /** What a result of {@link #decide} does to the size of the state. Never throws. */
    default Growth growth(Payload command, Prepared prepared) {
        return Growth.UNKNOWN;
    }

    /** Whether the entries up to {@code upTo} have answered a command, or ended its session. */
    record Seen(Index upTo, boolean settled) {}

    /** What the local replica knows of a command. Empty if {@link #decide} recognizes retries. */
    default Optional<Seen> seen(InSession command) {
        return Optional.empty();
    }

    /** The state after an entry that did not come from {@link #decide}. */
    SpeculativeState after(Entry entry);
}
