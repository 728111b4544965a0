package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.values.Readmission;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A position in the log, with the metadata that the rules need about all entries up to it. A
 * compacted log starts at such a position.
 *
 * @param id the last entry that the position covers
 * @param stampMillis the replicated time of that entry
 * @param totalBytes the sum of {@link Entry#sizeBytes()} over all entries of the group. It
 *     determines where snapshots are taken, so it survives compaction and snapshot installation
 * @param readmissions the newest of each replica, sorted by replica
 * @param members as of the newest membership change; empty if there was none
 * @param version the active state machine version; 0 until all members have reported one
 * @param gaps in log order; earlier builds do not record them
 * @param format the data format of a snapshot at this position, and of the entries after it
 * @param stepsMillis the sum of all steps of the replicated clock up to that entry
 * @param shape the active one
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record LogPosition(
        EntryId id,
        long stampMillis,
        long totalBytes,
        List<Readmission> readmissions,
        Optional<NamedMembers> members,
        int version,
        List<Gap> gaps,
        int format,
        long stepsMillis,
        TypeShape shape) {
    /** Before the first entry. */
    public static final LogPosition ZERO = new LogPosition(EntryId.ZERO, 0, 0, List.of());

    public LogPosition {
        readmissions = List.copyOf(readmissions);
        gaps = List.copyOf(gaps);
        boolean hasMetadata =
                stampMillis != 0
                        || totalBytes != 0
                        || !readmissions.isEmpty()
                        || members.isPresent()
                        || version != 0;
        boolean counted = totalBytes >= 0 && totalBytes < Long.MAX_VALUE && version >= 0;
        if (stampMillis < 0 || !counted || (hasMetadata && id.equals(EntryId.ZERO))) {
            throw new IllegalArgumentException("invalid log position: " + id);
        }
        if (format < 0 || (format > 0 && version == 0)) {
            throw new IllegalArgumentException("invalid data format at " + id + ": " + format);
        }

        if (stepsMillis < 0 || stepsMillis > stampMillis) {
            throw new IllegalArgumentException(
                    "invalid sum of clock steps at " + id + ": " + stepsMillis + " ms");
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

    /** In a group without a shape. */
    public LogPosition(
            EntryId id,
            long stampMillis,
            long totalBytes,
            List<Readmission> readmissions,
            Optional<NamedMembers> members,
            int version,
            List<Gap> gaps,
            int format,
            long stepsMillis) {
        this(
                id,
                stampMillis,
                totalBytes,
                readmissions,
                members,
                version,
                gaps,
                format,
                stepsMillis,
                TypeShape.NONE);
    }

    /** In a group whose members never changed. */
    public LogPosition(
            EntryId id, long stampMillis, long totalBytes, List<Readmission> readmissions) {
        this(id, stampMillis, totalBytes, readmissions, Optional.empty(), 0, List.of(), 0, 0);
    }

    /** Moves this position to a later entry, and records the skipped indexes as a gap. */
    public LogPosition movedTo(EntryId later) {
        List<Gap> all = new ArrayList<>(gaps);
        all.add(new Gap(index(), later.index()));
        return LogPositionBuilder.builder(this).id(later).gaps(all).build();
    }

    LogPosition with(TypeShape other) {
        return LogPositionBuilder.builder(this).shape(other).build();
    }

    /** Equality that ignores gaps, which an earlier build may not have recorded. */
    public boolean agreesWith(LogPosition other) {
        return LogPositionBuilder.builder(this).gaps(other.gaps).build().equals(other);
    }

    /** The steady time of the last entry: its stamp minus all clock steps (ADR 0058). */
    public long steadyMillis() {
        return stampMillis - stepsMillis;
    }

    public Index index() {
        return id.index();
    }
}
