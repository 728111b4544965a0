package io.ringfence.persistence.internal.timeline;

import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.Optional;

/** Compares the journal of one replica with what that replica has acknowledged. */
public interface JournalGuard {
    /** For an embedded database, which goes back only together with its data directory. */
    JournalGuard NONE =
            new JournalGuard() {
                @Override
                public Optional<String> loss(ReplicaState state, long event) {
                    return Optional.empty();
                }

                @Override
                public Runnable recording(ReplicaState state, long event, Runnable send) {
                    return send;
                }

                @Override
                public void release() {
                    // Nothing is recorded.
                }
            };

    /** An ownership of journals that can go back. */
    interface Source {
        JournalGuard guard(String persistenceId);
    }

    static JournalGuard of(Ownership ownership, String persistenceId) {
        return ownership instanceof Source source ? source.guard(persistenceId) : NONE;
    }

    /**
     * Why the replica must not count with the journal that it has just read, which ends with that
     * event. Cancels the responses that were not sent yet.
     */
    Optional<String> loss(ReplicaState state, long event);

    /**
     * Records that a response relies on the journal up to that event, and then sends the response.
     * The result is for {@link Ownership#prove}, which shows that the timeline is still the same.
     */
    Runnable recording(ReplicaState state, long event, Runnable send);

    /** Call it before the journal of a stopped replica is deleted or rewritten. Blocks. */
    void release();
}
