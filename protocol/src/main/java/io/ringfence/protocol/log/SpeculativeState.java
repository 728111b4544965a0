package io.ringfence.protocol.log;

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
                public Decided decide(Entry command, int version, int format) {
                    return new Decided(command, this);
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
     */
    record Decided(Entry entry, SpeculativeState after) {}

    /**
     * Decides on the next command.
     *
     * @param command as an entry that was never appended
     * @param version the active state machine version; 0 while some members may not support
     *     versions
     * @param format the data format in which the command is read, and the entry is written
     */
    Decided decide(Entry command, int version, int format);

    /** The state after an entry that did not come from {@link #decide}. */
    SpeculativeState after(Entry entry);
}
