package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Term;

/**
 * How new the state must be that a read sees. Every response names the entry of its state, and an
 * upper bound on how stale that is: {@link Outcome.Done#at} and {@link Outcome.Done#ageMillis}.
 *
 * @param epoch of the entry that a read by {@link Kind#AT_LEAST} has to see; zero when only its
 *     index is known
 * @param index of that entry; zero for all others
 */
public record Consistency(Kind kind, Term epoch, Index index) {
    /** What a read has to see. */
    public enum Kind {
        /**
         * All that was {@code Done} before the read was asked; costs a round of messages from the
         * leader to a majority.
         */
        LINEARIZABLE,
        /**
         * The same, without that round, as long as the leader's lease runs: right only if the
         * nodes' monotonic clocks differ in speed by less than a tenth. In a group without lease
         * reads, or while there is no lease, it is as {@link #LINEARIZABLE}.
         */
        LEASE,
        /** A given entry, and whatever else the asked node's replica has applied. Waits for it. */
        AT_LEAST,
        /** Whatever the asked node's replica has applied. Also works without a leader. */
        LOCAL
    }

    public static final Consistency LINEARIZABLE = of(Kind.LINEARIZABLE);
    public static final Consistency LEASE = of(Kind.LEASE);
    public static final Consistency LOCAL = of(Kind.LOCAL);

    public Consistency {
        boolean least = kind == Kind.AT_LEAST;
        if (least == index.equals(Index.ZERO) || (!least && !epoch.equals(Term.ZERO))) {
            throw new IllegalArgumentException(
                    "an entry is named by at-least, from 1 on, and by no other: " + kind);
        }
    }

    private static Consistency of(Kind kind) {
        return new Consistency(kind, Term.ZERO, Index.ZERO);
    }

    /**
     * With the entry of an earlier response, {@link Outcome.Done#at}, a client sees its own writes
     * at every node, and never goes back in time.
     */
    public static Consistency atLeast(EntryId entry) {
        return new Consistency(Kind.AT_LEAST, entry.epoch(), entry.index());
    }

    /**
     * Like {@link #atLeast(EntryId)}, by the index alone. After a group was recovered, another
     * entry may have that index.
     *
     * @param index 1 or more
     */
    public static Consistency atLeast(long index) {
        return new Consistency(Kind.AT_LEAST, Term.ZERO, Index.of(index));
    }

    public boolean isByLease() {
        return kind == Kind.LEASE;
    }

    /** Whether the replica of the contacted node serves the read. */
    public boolean isByReplica() {
        return kind == Kind.AT_LEAST || kind == Kind.LOCAL;
    }
}
