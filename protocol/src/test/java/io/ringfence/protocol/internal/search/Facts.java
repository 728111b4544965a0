package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.SnapshotPositions;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What has happened on the way to a state, whether or not any process remembers it. Each method
 * adds or checks one observation, and throws {@link Broken} if that contradicts the earlier ones.
 *
 * @param group the group that committed entries last
 * @param committedIn for each committed entry, the lowest term whose leader knew it as committed
 */
record Facts(
        Set<Elected> leaders, Optional<Founding> group, Log committed, List<Term> committedIn) {
    static final Facts NONE = new Facts(Set.of(), Optional.empty(), Log.EMPTY, List.of());

    /** A leader, with the log that it adopted and its no-op entry. */
    record Elected(Founding group, Term term, LeaderId id, Log log) {}

    Facts elected(Elected leader) {
        for (Elected other : leaders) {
            boolean rival = other.group.equals(leader.group) && other.term.equals(leader.term);
            Broken.unless(!rival, "a term has one leader", leader.term, other.id, leader.id);
        }
        Set<Elected> more = new LinkedHashSet<>(leaders);
        more.add(leader);
        return new Facts(more, group, committed, committedIn).checkLeaders();
    }

    Facts committed(Founding by, Term term, Entry entry) {
        boolean same = by.isAnew() || group.orElse(by).equals(by);
        Broken.unless(same, "only one bootstrap commits entries", group, by);
        int position = (int) entry.index().value() - 1;
        List<Term> terms = new ArrayList<>(committedIn);
        if (position == terms.size()) {
            terms.add(term);
            Log longer = committed.append(List.of(entry));
            return new Facts(leaders, Optional.of(by), longer, terms).checkLeaders();
        }
        Broken.unless(has(entry), "committed entries never change", entry, committed);
        if (term.isBefore(terms.get(position))) terms.set(position, term);
        return new Facts(leaders, group, committed, terms).checkLeaders();
    }

    /** An earlier term may commit after a later one has its leader, so both events check this. */
    private Facts checkLeaders() {
        for (Elected leader : leaders) {
            if (!leader.group.isAnew() && !group.equals(Optional.of(leader.group))) continue;
            for (int i = (int) leader.log.base().index().value(); i < committedIn.size(); i++) {
                EntryId id = committed.entry(Index.of(i + 1)).id();
                Broken.unless(
                        !committedIn.get(i).isBefore(leader.term) || leader.log.holds(id),
                        "a leader has all entries that earlier terms committed",
                        leader.id,
                        id);
            }
        }
        return this;
    }

    private boolean has(Entry entry) {
        return committed.holds(entry.id()) && committed.entry(entry.index()).equals(entry);
    }

    Facts applied(ReplicaId by, Entry entry) {
        Broken.unless(has(entry), "only committed entries are applied", by, entry);
        return this;
    }

    Facts snapshotTaken(SnapshotSettings settings, LogPosition claimed, Index applied) {
        LogPosition real = committed.position(applied);
        Broken.unless(claimed.equals(real), "a snapshot describes its entry", claimed, real);
        Index before = Index.of(applied.value() - 1);
        Broken.unless(
                SnapshotPositions.newest(settings, committed, before, applied).equals(applied),
                "all replicas take snapshots at the same entries",
                applied);
        return this;
    }

    /** The members by the committed entries. */
    Members members() {
        return committed.memberHistory().members(group.orElseThrow());
    }
}
