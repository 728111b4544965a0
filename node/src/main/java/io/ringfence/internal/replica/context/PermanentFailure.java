package io.ringfence.internal.replica.context;

import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.snapshot.DiskDamage;
import io.ringfence.protocol.internal.values.Invariants;

/** Distinguishes errors that a retry cannot fix from transient ones. */
public final class PermanentFailure {
    private PermanentFailure() {}

    /** True for violated invariants, corrupt records, damaged database files and any Error. */
    public static boolean is(Throwable failure) {
        if (DiskDamage.causes(failure)) return true;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Invariants.Violation) return true;
            if (cause instanceof CorruptRecord) return true;
            if (cause instanceof Error) return true;
        }
        return false;
    }
}
