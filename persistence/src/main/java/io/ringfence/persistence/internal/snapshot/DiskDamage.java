package io.ringfence.persistence.internal.snapshot;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.Set;

/** Recognises PostgreSQL's errors about damaged pages. A retry does not help against them. */
public final class DiskDamage {
    /** {@code data_corrupted} and {@code index_corrupted}. */
    private static final Set<String> STATES = Set.of("XX001", "XX002");

    private DiskDamage() {}

    /** Whether the failure or one of its causes is such an error. */
    public static boolean causes(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException error && isDamage(error)) return true;
        }
        return false;
    }

    /** Ignores pool timeouts, which repeat the SQLSTATE of the last connection attempt. */
    private static boolean isDamage(SQLException error) {
        String state = error.getSQLState();
        return !(error instanceof SQLTransientException) && state != null && STATES.contains(state);
    }
}
