package io.ringfence.protocol.internal.values;

import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;

/**
 * The role and the capabilities of a replica's process, which the replica reports to the leader.
 *
 * @param reader whether it is a read-only replica, which never votes
 * @param version the highest state machine version that the process supports; 0 if it reports none
 * @param format the highest data format that the process knows; 0 if it reports none
 * @param shape the types of its release
 * @param manual whether only an operator may activate a new version, shape or data format
 */
public record Program(boolean reader, int version, int format, TypeShape shape, boolean manual) {
    /** A voting replica that reports no version. */
    public static final Program VOTER = new Program(false, 0);

    /** A voting replica with the first version, and the oldest data format that runs. */
    public static final Program OLDEST = new Program(false, 1, Feature.OLDEST_FORMAT);

    public Program {
        if (version < 0) throw new IllegalArgumentException("a version is not negative");
        if (format < 0) throw new IllegalArgumentException("invalid data format: " + format);
    }

    /** A process that reports no shape. */
    public Program(boolean reader, int version, int format) {
        this(reader, version, format, TypeShape.NONE, false);
    }

    /** Whether both support the same version, data format and types. */
    public boolean isSameRelease(Program other) {
        return version == other.version && format == other.format && shape.hasTypesOf(other.shape);
    }

    /** A process that reports no data format. */
    public Program(boolean reader, int version) {
        this(reader, version, 0);
    }
}
