package io.ringfence.app.internal.support;

/** The exit codes. Scripts depend on them. */
public final class Exit {
    public static final int OK = 0;

    /** Certainly not done: rejected, not found, a failed condition, or a failed node start. */
    public static final int REJECTED = 1;

    /**
     * The command line itself is wrong; nothing was tried. A supervisor does not restart such a
     * node, so a node never exits with this code for a file that may still be arriving.
     */
    public static final int USAGE = 2;

    /** Possibly done: the response was lost. */
    public static final int UNKNOWN = 3;

    /**
     * An erasure is partly done: the output names what remains, and what to do before a repetition.
     */
    public static final int INCOMPLETE = 4;

    private Exit() {}
}
