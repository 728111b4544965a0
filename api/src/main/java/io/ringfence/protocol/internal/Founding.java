package io.ringfence.protocol.internal;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The bootstrap of a group: its id, the term in which all voters agreed, and the incarnations of
 * its initial voters.
 *
 * @param origin the last entry of the log that the group was recovered from, which all of its
 *     leaders hold; {@link EntryId#ZERO} for a group that started empty
 */
public record Founding(
        GroupId group, Term term, SortedMap<ReplicaId, Incarnation> voters, EntryId origin) {
    public Founding {
        voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
        if (voters.isEmpty() || term.value() == 0) {
            throw new IllegalArgumentException("a bootstrap needs voters and a term above 0");
        }
        if (!origin.epoch().isBefore(term)) {
            throw new IllegalArgumentException(
                    "a bootstrap's term must be later than the epoch of its origin");
        }
    }

    /** For a group that starts empty. */
    public Founding(GroupId group, Term term, SortedMap<ReplicaId, Incarnation> voters) {
        this(group, term, voters, EntryId.ZERO);
    }

    public boolean names(ReplicaId replica, Incarnation incarnation) {
        return incarnation.equals(voters.get(replica));
    }

    /** Whether the group continues the log of another one. */
    public boolean isAnew() {
        return !origin.equals(EntryId.ZERO);
    }

    /** The members of a group that has had no membership change. */
    public Members members() {
        return new Members(voters(), new TreeMap<>(), new TreeMap<>());
    }
}
