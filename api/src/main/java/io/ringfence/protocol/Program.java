package io.ringfence.protocol;

/**
 * What a replica's process was started as, which it tells the leader.
 *
 * @param reader whether the replica is only read from, and never votes
 * @param version of the state machine's rules that the process knows; 0 when it tells none
 * @param format the highest data format that the process knows; 0 when it reports none: its build
 *     is older than data formats, or its state machine writes the same bytes in all of them
 */
public record Program(boolean reader, int version, int format) {
    /** Of a replica that votes, and tells no version. */
    public static final Program VOTER = new Program(false, 0);

    public Program {
        if (version < 0) throw new IllegalArgumentException("a version is not negative");
        if (format < 0) throw new IllegalArgumentException("invalid data format: " + format);
    }

    /** A process that reports no data format. */
    public Program(boolean reader, int version) {
        this(reader, version, 0);
    }
}
