package io.ringfence.protocol.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Readmission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A position in the log, with what the rules need to know of all entries before it. A log that was
 * cut begins at one.
 *
 * @param id the last entry before what follows
 * @param stampMillis its replicated time
 * @param totalBytes of all entries from the first one on, each {@link Entry#sizeBytes()}: where
 *     snapshots are taken depends on it, so it is never lost, whatever was cut or installed
 * @param readmissions the newest of each replica, by replica
 * @param members as the newest change named them; empty in a group whose members never changed
 * @param version of the state machine's rules, by which commands after it count; 0 in a group whose
 *     members did not all tell one yet
 * @param gaps in the order of the log; earlier builds know of none
 * @param format the data format of a snapshot at this position, and of the entries after it
 */
public record LogPosition(
        EntryId id,
        long stampMillis,
        long totalBytes,
        List<Readmission> readmissions,
        Optional<NamedMembers> members,
        int version,
        List<Gap> gaps,
        int format) {
    /** Before the first entry. */
    public static final LogPosition ZERO = new LogPosition(EntryId.ZERO, 0, 0, List.of());

    public LogPosition {
        readmissions = List.copyOf(readmissions);
        gaps = List.copyOf(gaps);
        boolean said =
                stampMillis != 0
                        || totalBytes != 0
                        || !readmissions.isEmpty()
                        || members.isPresent()
                        || version != 0;
        boolean counted = totalBytes >= 0 && totalBytes < Long.MAX_VALUE && version >= 0;
        if (stampMillis < 0 || !counted || (said && id.equals(EntryId.ZERO))) {
            throw new IllegalArgumentException("no position in a log: " + id);
        }
        if (format < 0 || (format > 0 && version == 0)) {
            throw new IllegalArgumentException("invalid data format at " + id + ": " + format);
        }
        if (members.isPresent() && members.get().at().index().isAfter(id.index())) {
            throw new IllegalArgumentException("no members up to " + id);
        }
        for (int i = 0; i < readmissions.size(); i++) {
            Readmission each = readmissions.get(i);
            boolean sorted =
                    i == 0 || readmissions.get(i - 1).replica().compareTo(each.replica()) < 0;
            if (!sorted || each.at().index().isAfter(id.index())) {
                throw new IllegalArgumentException("no readmissions up to " + id);
            }
        }
    }

    /** In the first data format. */
    public LogPosition(
            EntryId id,
            long stampMillis,
            long totalBytes,
            List<Readmission> readmissions,
            Optional<NamedMembers> members,
            int version,
            List<Gap> gaps) {
        this(id, stampMillis, totalBytes, readmissions, members, version, gaps, 0);
    }

    /** In a log without gaps. */
    public LogPosition(
            EntryId id,
            long stampMillis,
            long totalBytes,
            List<Readmission> readmissions,
            Optional<NamedMembers> members,
            int version) {
        this(id, stampMillis, totalBytes, readmissions, members, version, List.of());
    }

    /** Where no version of the rules counts yet. */
    public LogPosition(
            EntryId id,
            long stampMillis,
            long totalBytes,
            List<Readmission> readmissions,
            Optional<NamedMembers> members) {
        this(id, stampMillis, totalBytes, readmissions, members, 0);
    }

    /** In a group whose members never changed. */
    public LogPosition(
            EntryId id, long stampMillis, long totalBytes, List<Readmission> readmissions) {
        this(id, stampMillis, totalBytes, readmissions, Optional.empty());
    }

    /** The same at a later entry and time, as if those between the two had done nothing. */
    public LogPosition movedTo(EntryId later, long wallMillis) {
        long stamp = Math.max(stampMillis, wallMillis);
        List<Gap> all = new ArrayList<>(gaps);
        all.add(new Gap(index(), later.index()));
        return new LogPosition(
                later, stamp, totalBytes, readmissions, members, version, all, format);
    }

    /** Whether both say the same; of gaps, an earlier build may have said nothing. */
    public boolean agreesWith(LogPosition other) {
        return new LogPosition(
                        id,
                        stampMillis,
                        totalBytes,
                        readmissions,
                        members,
                        version,
                        other.gaps,
                        format)
                .equals(other);
    }

    public Index index() {
        return id.index();
    }
}
