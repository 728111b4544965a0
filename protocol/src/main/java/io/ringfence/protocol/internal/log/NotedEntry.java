package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.values.Readmission;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.TreeMap;

/**
 * A linked list of the entries that the rules must find without scanning the log: readmissions,
 * membership changes, version changes, clock steps and snapshot markers. Logs that grew from one
 * another share it.
 *
 * @param earlier the next older one; null for the first
 */
record NotedEntry(NotedEntry earlier, EntryId at, Content content) {
    static boolean isNoted(Content content) {
        return content instanceof Content.Readmitted
                || content instanceof Content.MembersChanged
                || content instanceof Content.VersionRaised
                || content instanceof Content.ClockStep
                || content instanceof Content.SnapshotMarker;
    }

    /** The list for an empty log that starts at {@code origin}; null if it has no elements. */
    static NotedEntry upTo(LogPosition origin) {
        TreeMap<EntryId, Content> all = new TreeMap<>(Comparator.comparing(EntryId::index));
        for (Readmission r : origin.readmissions()) {
            all.put(r.at(), new Content.Readmitted(r.replica(), r.incarnation()));
        }
        origin.members().ifPresent(m -> all.put(m.at(), new Content.MembersChanged(m.members())));
        NotedEntry newest = null;
        for (var each : all.entrySet()) {
            newest = new NotedEntry(newest, each.getKey(), each.getValue());
        }
        return newest;
    }

    /** The list for a log that is compacted to {@code origin}; null if it has no elements. */
    static NotedEntry after(LogPosition origin, NotedEntry newest) {
        Deque<NotedEntry> later = new ArrayDeque<>();
        for (NotedEntry n = newest;
                n != null && n.at.index().isAfter(origin.index());
                n = n.earlier) later.push(n);
        NotedEntry all = upTo(origin);
        for (NotedEntry n : later) all = new NotedEntry(all, n.at, n.content);
        return all;
    }

    /** The newest one that is not after {@code last}; null without one. */
    static NotedEntry upTo(NotedEntry newest, Index last) {
        NotedEntry noted = newest;
        while (noted != null && noted.at.index().isAfter(last)) noted = noted.earlier;
        return noted;
    }
}
