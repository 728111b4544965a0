package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.values.Readmission;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The membership changes and readmissions in one {@link Log}, whether committed or not. */
public final class MemberHistory {
    private final NotedEntry noted;
    private final Index end;

    MemberHistory(NotedEntry noted, Index end) {
        this.noted = noted;
        this.end = end;
    }

    /** The newest readmission of a replica up to the log's end. */
    public Optional<Readmission> readmissionOf(ReplicaId replica) {
        for (NotedEntry n = noted; n != null; n = n.earlier()) {
            if (n.content() instanceof Content.Readmitted c && c.replica().equals(replica)) {
                return Optional.of(readmission(c, n.at()));
            }
        }
        return Optional.empty();
    }

    /**
     * Like {@link #readmissionOf(ReplicaId)}, but ignores readmissions up to the group's origin,
     * which belong to an earlier group.
     */
    public Optional<Readmission> readmissionOf(ReplicaId replica, Founding founding) {
        return readmissionOf(replica)
                .filter(r -> r.at().index().isAfter(founding.origin().index()));
    }

    /** The newest membership change in the log; empty without one. */
    public Optional<NamedMembers> namedMembers(Founding founding) {
        return namedMembers(founding, end);
    }

    /** The newest membership change up to {@code last}. */
    public Optional<NamedMembers> namedMembers(Founding founding, Index last) {
        NotedEntry n = NotedEntry.upTo(noted, last);
        while (n != null && !(n.content() instanceof Content.MembersChanged)) n = n.earlier();
        // Entries up to the origin belong to an earlier group.
        if (n == null || !n.at().index().isAfter(founding.origin().index())) {
            return Optional.empty();
        }
        Members members = ((Content.MembersChanged) n.content()).members();
        return Optional.of(new NamedMembers(members, n.at()));
    }

    /**
     * The newest entry that names a replica as a voter, with the incarnation that it names. Empty
     * if only the bootstrap names the replica, or if it is not a voter.
     */
    public Optional<Readmission> naming(ReplicaId replica, Founding founding) {
        for (NotedEntry n = noted; n != null; n = n.earlier()) {
            if (!n.at().index().isAfter(founding.origin().index())) break;
            if (n.content() instanceof Content.Readmitted c && c.replica().equals(replica)) {
                return Optional.of(readmission(c, n.at()));
            }
            if (n.content() instanceof Content.MembersChanged c) {
                EntryId at = n.at();
                return c.members()
                        .voter(replica)
                        .map(incarnation -> new Readmission(replica, incarnation, at));
            }
        }
        return Optional.empty();
    }

    /**
     * The membership after all entries, committed or not: that of the bootstrap or the newest
     * change, updated by later readmissions.
     */
    public Members members(Founding founding) {
        return members(founding, end);
    }

    /** The membership after the entries up to {@code last}. */
    public Members members(Founding founding, Index last) {
        Optional<NamedMembers> named = namedMembers(founding, last);
        Index from = named.map(NamedMembers::at).orElse(founding.origin()).index();
        Map<ReplicaId, Incarnation> readmitted = new TreeMap<>();
        for (NotedEntry n = NotedEntry.upTo(noted, last); n != null; n = n.earlier()) {
            if (!n.at().index().isAfter(from)) break;
            if (n.content() instanceof Content.Readmitted c) {
                readmitted.putIfAbsent(c.replica(), c.incarnation());
            }
        }
        Members members = named.map(NamedMembers::members).orElseGet(() -> founding.members());
        return members.readmitted(readmitted);
    }

    /** The voters that the newest change has added; empty if it has added none. */
    public SortedSet<ReplicaId> promoted(Founding founding) {
        SortedSet<ReplicaId> promoted = new TreeSet<>();
        Optional<NamedMembers> last = namedMembers(founding);
        last.flatMap(named -> namedMembers(founding, Index.of(named.at().index().value() - 1)))
                .map(NamedMembers::members)
                .filter(Members::areChanging)
                .ifPresent(
                        joint -> {
                            promoted.addAll(joint.voters().keySet());
                            promoted.removeAll(joint.before().keySet());
                        });
        return promoted;
    }

    /** The incarnation as which a replica votes, according to the bootstrap and this log. */
    public Optional<Incarnation> voter(Founding founding, ReplicaId replica) {
        Optional<NamedMembers> named = namedMembers(founding);
        Index from = named.map(NamedMembers::at).orElse(founding.origin()).index();
        Optional<Incarnation> first =
                named.map(n -> n.members().voter(replica))
                        .orElseGet(() -> Optional.ofNullable(founding.voters().get(replica)));
        if (first.isEmpty()) return first;
        return readmissionOf(replica)
                .filter(r -> r.at().index().isAfter(from))
                .map(Readmission::incarnation)
                .or(() -> first);
    }

    static Readmission readmission(Content.Readmitted c, EntryId at) {
        return new Readmission(c.replica(), c.incarnation(), at);
    }
}
