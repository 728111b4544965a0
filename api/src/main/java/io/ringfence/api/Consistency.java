package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Term;

/**
 * The consistency level of a read. Every response names the entry of the state that was read, and
 * an upper bound on its staleness: {@link Outcome.Done#at} and {@link Outcome.Done#ageMillis}.
 *
 * @param epoch the epoch of the entry that an {@link Kind#AT_LEAST} read must see; zero if only the
 *     index is known
 * @param index the index of that entry; zero for the other kinds
 */
public record Consistency(Kind kind, Term epoch, Index index) {
    /** What a read has to see. */
    public enum Kind {
        /**
         * Sees everything that was {@code Done} before the read started. Costs a round trip from
         * the leader to a majority.
         */
        LINEARIZABLE,
        /**
         * Linearizable without a round trip while the leader holds a read lease. Correct only if
         * the rates of the nodes' monotonic clocks differ by less than 10%. Falls back to {@link
         * #LINEARIZABLE} if read leases are off, or while the leader has no lease.
         */
        LEASE,
        /**
         * Reads from the contacted node's replica, once that has applied a given entry. The outcome
         * is {@code Rejected(BadRequest)} if that entry was lost, for example by a recovery.
         */
        AT_LEAST,
        /**
         * Reads the current state of the contacted node's replica, unless that is being rebuilt.
         * Also works without a leader. After 10 s without such reads, the next may take 100 ms.
         */
        LOCAL
    }

    public static final Consistency LINEARIZABLE = of(Kind.LINEARIZABLE);
    public static final Consistency LEASE = of(Kind.LEASE);
    public static final Consistency LOCAL = of(Kind.LOCAL);

    public Consistency {
        boolean least = kind == Kind.AT_LEAST;
        if (least == index.equals(Index.ZERO) || (!least && !epoch.equals(Term.ZERO))) {
            throw new IllegalArgumentException(
                    "AT_LEAST requires an index of 1 or more, and other kinds take no entry: "
                            + kind);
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
