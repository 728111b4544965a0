package io.ringfence.protocol.log;

/**
 * What a leader decides on commands by. Where the log has events, it is the state after all entries
 * of the leader's log, committed or not, and ends with the leader's epoch. Immutable; for one
 * thread at a time.
 */
public interface StateAhead {
    /** Appends each command as it came. */
    StateAhead COMMANDS =
            new StateAhead() {
                @Override
                public Decided decide(Entry command, int version, int format) {
                    return new Decided(command, this);
                }

                @Override
                public StateAhead after(Entry entry) {
                    return this;
                }
            };

    /**
     * An entry that is to be appended, and the state after it.
     *
     * @param entry of the same id and time as the command
     */
    record Decided(Entry entry, StateAhead after) {}

    /**
     * Decides on the next command.
     *
     * @param command as an entry that was never appended
     * @param version by which the command counts; 0 while some members may know none
     * @param format the data format in which the command is read, and the entry is written
     */
    Decided decide(Entry command, int version, int format);

    /** The state after an entry on which nothing was decided here. */
    StateAhead after(Entry entry);
}
