package io.ringfence;

/** What an application should do after its actor system has terminated. */
public enum Afterwards {
    /** Create another actor system, which rejoins the cluster with the same replica. */
    REJOIN,
    /** Exit: the application requested the shutdown. */
    END,
    /** Exit with an error: an operator is needed. */
    FAIL
}
