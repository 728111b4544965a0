package io.ringfence.persistence.internal.journal;

import io.ringfence.persistence.StartupException;

/** Another process runs this replica. Retrying does not help until that process is stopped. */
public final class ReplicaTaken extends StartupException {
    private static final long serialVersionUID = 1L;

    public ReplicaTaken(String message) {
        super(message);
    }
}
