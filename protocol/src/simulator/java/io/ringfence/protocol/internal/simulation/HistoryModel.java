package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.values.Readmission;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The reference model: the state after each committed entry, to check replicas against. */
final class HistoryModel {
    private final List<Long> digests = new ArrayList<>();
    private final List<LogPosition> positions = new ArrayList<>();
    private final TreeMap<ReplicaId, Readmission> readmissions = new TreeMap<>();
    private Optional<NamedMembers> members = Optional.empty();
    private final List<Long> chains = new ArrayList<>();
    private long digest;
    private long chain;

    /** For each snapshot marker, the last entry that it purges. */
    private final TreeMap<Index, Index> marks = new TreeMap<>();

    private long bytes;
    private final List<Long> timestamps = new ArrayList<>();
    private final SimSessions sessions = new SimSessions();
    private final SimDecisions decisions = new SimDecisions(sessions);
    private int version;
    private int format;
    private TypeShape shape = TypeShape.NONE;
    private long stepsMillis;

    /** Discards the entries after {@code index}, from which the group was recovered. */
    void cutAfter(int index) {
        digests.subList(index, digests.size()).clear();
        chains.subList(index, chains.size()).clear();
        positions.subList(index, positions.size()).clear();
        timestamps.subList(index, timestamps.size()).clear();
        sessions.cutAfter(index);
        decisions.cutAfter(index);
        version = index == 0 ? 0 : positions.get(index - 1).version();
        format = index == 0 ? 0 : positions.get(index - 1).format();
        shape = index == 0 ? TypeShape.NONE : positions.get(index - 1).shape();
        stepsMillis = index == 0 ? 0 : positions.get(index - 1).stepsMillis();
        digest = index == 0 ? 0 : digests.get(index - 1);
        chain = index == 0 ? 0 : chains.get(index - 1);
        bytes = index == 0 ? 0 : positions.get(index - 1).totalBytes();
        marks.tailMap(Index.of(index), false).clear();
        readmissions.clear();
        members = Optional.empty();
        if (index == 0) return;
        members = positions.get(index - 1).members();
        for (Readmission r : positions.get(index - 1).readmissions()) {
            readmissions.put(r.replica(), r);
        }
    }

    void commit(Entry entry) {
        digest = Ledger.digest(digest, entry);
        if (entry.content() instanceof Content.Readmitted c) {
            readmissions.put(
                    c.replica(), new Readmission(c.replica(), c.incarnation(), entry.id()));
        }
        if (entry.content() instanceof Content.MembersChanged c) {
            members = Optional.of(new NamedMembers(c.members(), entry.id()));
        }
        if (entry.content() instanceof Content.SnapshotMarker c) {
            marks.put(entry.index(), c.purgesUpTo());
        }
        timestamps.add(SimTimestamps.after(nextTimestamp(timestamps.size()), entry));
        sessions.commit(entry);
        decisions.commit(entry);
        if (entry.content() instanceof Content.VersionRaised c) {
            version = c.version();
            format = c.format();
            shape = c.shape();
        }
        stepsMillis += entry.stepMillis();
        digests.add(digest);
        chain = Ledger.chain(chain, entry);
        chains.add(chain);
        bytes += entry.sizeBytes();
        List<Readmission> all = List.copyOf(readmissions.values());
        positions.add(
                new LogPosition(
                        entry.id(),
                        entry.stampMillis(),
                        bytes,
                        all,
                        members,
                        version,
                        List.of(),
                        format,
                        stepsMillis,
                        shape));
    }

    /** The timestamp oracle's state after {@code applied} entries. */
    long nextTimestamp(long applied) {
        return applied == 0 ? 0 : timestamps.get((int) applied - 1);
    }

    SimSessions sessions() {
        return sessions;
    }

    SimDecisions decisions() {
        return decisions;
    }

    /** The state machine's state after that index. */
    long digest(Index at) {
        return digests.get((int) at.value() - 1);
    }

    /** The hash chain of the entries up to that index. */
    long chain(Index at) {
        return chains.get((int) at.value() - 1);
    }

    /** Whether a replica that has applied the log from the start takes a snapshot at that index. */
    boolean isPosition(SnapshotSettings settings, Index at) {
        if (marks.containsKey(at)) return true;
        if (settings.everyEntries() == 0) return false;
        if (at.value() % settings.everyEntries() == 0) return true;
        if (settings.everyBytes() == 0) return false;
        long before = at.value() == 1 ? 0 : position(Index.of(at.value() - 1)).totalBytes();
        long passed = position(at).totalBytes() / settings.everyBytes();
        return passed != before / settings.everyBytes();
    }

    /** The markers up to that index, each with the last entry that it purges. */
    SortedMap<Index, Index> marks(Index upTo) {
        return marks.headMap(upTo, true);
    }

    LogPosition position(Index at) {
        return positions.get((int) at.value() - 1);
    }
}
