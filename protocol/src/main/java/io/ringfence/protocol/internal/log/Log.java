package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.values.Invariants;
import io.ringfence.protocol.internal.values.Readmission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The entries after {@link #base()}, as an immutable value. Logs that grew from one another share
 * their entries: see {@link EntryArray}.
 *
 * <p>Not safe for appends to one log from several threads; reading is.
 */
public final class Log {
    /** The log of a replica that has written nothing. */
    public static final Log EMPTY = after(LogPosition.ZERO);

    /** A longer log is shared with a leader in the same process, and not sent in batches. */
    private static final int BATCHED_ENTRIES_MAX = 2_048;

    private final LogPosition origin;
    private final EntryId base;
    private final EntryArray entries;
    private final int size;
    private final EntryId lastId;
    private final NotedEntry noted;
    private final long stampMillis;
    private final long stepsMillis;
    private final int version;
    private final int format;
    private final TypeShape shape;

    private Log(
            LogPosition origin,
            EntryArray entries,
            NotedEntry noted,
            long stamp,
            long steps,
            int version,
            int format,
            TypeShape shape) {
        this.origin = origin;
        this.base = origin.id();
        this.entries = entries;
        this.size = entries.size();
        this.lastId = size == 0 ? base : at(size - 1).id();
        this.noted = noted;
        this.stampMillis = stamp;
        this.stepsMillis = steps;
        this.version = version;
        this.format = format;
        this.shape = shape;
    }

    /** An empty log that continues from {@code origin}. */
    public static Log after(LogPosition origin) {
        EntryArray none = EntryArray.after(origin.index());
        NotedEntry noted = NotedEntry.upTo(origin);
        return new Log(
                origin,
                none,
                noted,
                origin.stampMillis(),
                origin.stepsMillis(),
                origin.version(),
                origin.format(),
                origin.shape());
    }

    /** The last compacted entry, or {@link EntryId#ZERO}. */
    public EntryId base() {
        return base;
    }

    /** The position of {@link #base()}, with the metadata of the compacted entries. */
    public LogPosition origin() {
        return origin;
    }

    /** The id of the last entry, or the base if there is none. */
    public EntryId lastId() {
        return lastId;
    }

    /** Whether the log has no entries, not even compacted ones. */
    public boolean isEmpty() {
        return lastId().equals(EntryId.ZERO);
    }

    public int size() {
        return size;
    }

    /** An upper bound on the bytes of the entries after the base. */
    public long sizeBytes() {
        return totalBytes(size) - origin.totalBytes();
    }

    private long totalBytes(int count) {
        return count == 0 ? origin.totalBytes() : entries.totalBytes(count - 1);
    }

    /** Like {@link LogPosition#totalBytes()}, for an entry in the log, or the base. */
    public long totalBytes(Index index) {
        int count = (int) index.minus(base.index());
        Invariants.check(count >= 0 && count <= size, "the log holds the index", index, this);
        return totalBytes(count);
    }

    /** The first index after the base whose total size reaches {@code bytes}, or the last index. */
    Index firstWithTotalBytes(long bytes) {
        int low = 1;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (totalBytes(middle) < bytes) low = middle + 1;
            else high = middle;
        }
        return base.index().plus(high);
    }

    /** The replicated time of the last entry, in milliseconds since the Unix epoch. */
    public long stampMillis() {
        return stampMillis;
    }

    /** The replicated time of an entry in the log, or of the base. */
    public long stampAt(Index index) {
        return index.equals(base.index()) ? origin.stampMillis() : entry(index).stampMillis();
    }

    /** The sum of all clock steps up to the last entry, including compacted ones. */
    public long stepsMillis() {
        return stepsMillis;
    }

    /** The sum of all clock steps up to an entry in the log, or up to the base. */
    public long stepsMillis(Index last) {
        long steps = stepsMillis;
        for (NotedEntry n = noted; n != null && n.at().index().isAfter(last); n = n.earlier()) {
            if (n.content() instanceof Content.ClockStep step) steps -= step.millis();
        }
        return steps;
    }

    /** The steady time of the last entry: its stamp minus all clock steps (ADR 0058). */
    public long steadyMillis() {
        return stampMillis - stepsMillis;
    }

    /** The state machine version that is active after the last entry; 0 while there is none. */
    public int version() {
        return version;
    }

    /** The state machine version that is active after the entry at {@code last}. */
    public int version(Index last) {
        return raised(last).map(Content.VersionRaised::version).orElse(origin.version());
    }

    /** The data format of an entry that follows the last one (ADR 0049). */
    public int format() {
        return format;
    }

    /** The data format of an entry that follows the entry at {@code last}. */
    public int format(Index last) {
        return raised(last).map(Content.VersionRaised::format).orElse(origin.format());
    }

    /** The shape that is active after the last entry (ADR 0072). */
    public TypeShape shape() {
        return shape;
    }

    /** The shape that is active after the entry at {@code last}. */
    public TypeShape shape(Index last) {
        return raised(last).map(Content.VersionRaised::shape).orElse(origin.shape());
    }

    private Optional<Content.VersionRaised> raised(Index last) {
        NotedEntry n = NotedEntry.upTo(noted, last);
        while (n != null && !(n.content() instanceof Content.VersionRaised)) n = n.earlier();
        return n == null ? Optional.empty() : Optional.of((Content.VersionRaised) n.content());
    }

    /** The position that a log after this entry has to start from. */
    public LogPosition position(Index index) {
        if (index.equals(base.index())) return origin;
        Entry last = entry(index);
        SortedMap<ReplicaId, Readmission> readmissions = new TreeMap<>();
        Optional<NamedMembers> members = Optional.empty();
        for (NotedEntry n = NotedEntry.upTo(noted, index); n != null; n = n.earlier()) {
            if (n.content() instanceof Content.Readmitted c) {
                readmissions.putIfAbsent(c.replica(), MemberHistory.readmission(c, n.at()));
            } else if (members.isEmpty() && n.content() instanceof Content.MembersChanged c) {
                members = Optional.of(new NamedMembers(c.members(), n.at()));
            }
        }
        return new LogPosition(
                last.id(),
                last.stampMillis(),
                totalBytes(index),
                List.copyOf(readmissions.values()),
                members,
                version(index),
                origin.gaps(),
                format(index),
                stepsMillis(index),
                shape(index));
    }

    /** Whether the log has that entry, and it is a snapshot marker. */
    public boolean isSnapshotMarker(EntryId id) {
        return holds(id) && newestMarker(id.index()).equals(id.index());
    }

    /** The newest snapshot marker up to {@code last}; zero without one. */
    public Index newestMarker(Index last) {
        NotedEntry n = NotedEntry.upTo(noted, last);
        while (n != null && !(n.content() instanceof Content.SnapshotMarker)) n = n.earlier();
        return n == null ? Index.ZERO : n.at().index();
    }

    /** The newest marker up to {@code last} that purges; zero without one. */
    public Index newestPurge(Index last) {
        NotedEntry n = NotedEntry.upTo(noted, last);
        while (n != null && !(n.content() instanceof Content.SnapshotMarker m && m.purges())) {
            n = n.earlier();
        }
        return n == null ? Index.ZERO : n.at().index();
    }

    /** The last entry that the markers up to {@code last} purge; zero without such a marker. */
    public Index purgedUpTo(Index last) {
        Index purged = Index.ZERO;
        for (NotedEntry n = NotedEntry.upTo(noted, last); n != null; n = n.earlier()) {
            if (n.content() instanceof Content.SnapshotMarker m) {
                purged = purged.max(m.purgesUpTo());
            }
        }
        return purged;
    }

    /** The id at an index, if that is the base or in the log. */
    public Optional<EntryId> idAt(Index index) {
        long offset = index.minus(base.index());
        if (offset == 0) return Optional.of(base);
        if (offset < 0 || offset > size) return Optional.empty();
        return Optional.of(at((int) offset - 1).id());
    }

    /** Whether the log has an entry with this epoch and index, counting its base. */
    public boolean holds(EntryId id) {
        long offset = id.index().minus(base.index());
        if (offset == 0) return base.equals(id);
        return offset > 0 && offset <= size && at((int) offset - 1).id().equals(id);
    }

    /** The length of the longest prefix of these consecutive entries that the log has. */
    public int countHeld(List<Entry> run) {
        if (run.isEmpty() || !holds(run.get(0).id())) return 0;
        // Epochs never decrease, so the entries between two of one epoch need not be decoded.
        Entry last = run.get(run.size() - 1);
        if (last.epoch().equals(run.get(0).epoch()) && holds(last.id())) return run.size();
        int held = 1;
        while (held < run.size() && holds(run.get(held).id())) held++;
        return held;
    }

    /** The entry at an index, which must be in the log. */
    public Entry entry(Index index) {
        long offset = index.minus(base.index());
        Invariants.check(offset >= 1 && offset <= size, "the log holds the index", index, this);
        return at((int) offset - 1);
    }

    /** The first index in the log that has the same epoch as the entry at {@code index}. */
    public Index firstOfEpoch(Index index) {
        Term epoch = entry(index).epoch();
        int low = 0;
        int high = (int) index.minus(base.index()) - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).epoch().isBefore(epoch)) low = middle + 1;
            else high = middle;
        }
        return at(low).index();
    }

    /**
     * At most {@code entriesMax} entries and {@code bytesMax} bytes, starting at {@code from}. The
     * first entry may exceed the size limit. Empty at the end of the log.
     */
    public List<Entry> slice(Index from, int entriesMax, int bytesMax) {
        int start = start(from);
        int end = start;
        long totalMax = totalBytes(start) + bytesMax;
        while (end < size
                && end - start < entriesMax
                && (end == start || totalBytes(end + 1) <= totalMax)) end++;
        Entry[] slice = new Entry[end - start];
        for (int i = start; i < end; i++) slice[i - start] = at(i);
        return List.of(slice);
    }

    /** Like {@link #slice}, for a reader in this process, where message limits do not apply. */
    public List<Entry> localSlice(Index from, int entriesMax, int bytesMax) {
        boolean whole = size > BATCHED_ENTRIES_MAX && start(from) == 0;
        return whole ? new LogSlice(this, 0, size) : slice(from, entriesMax, bytesMax);
    }

    private int start(Index from) {
        int start = (int) (from.minus(base.index()) - 1);
        Invariants.check(start >= 0 && start <= size, "a slice starts in the log", from, this);
        return start;
    }

    /** All entries from {@code from} to {@code to}, both included. */
    public List<Entry> range(Index from, Index to) {
        if (to.isBefore(from)) return List.of();
        int start = start(from);
        return new LogSlice(this, start, (int) Math.min(to.minus(from) + 1, size - start));
    }

    /** Appends {@code more}, whose indexes must continue this log without a gap. */
    public Log append(List<Entry> more) {
        if (more.isEmpty()) return this;
        if (size == 0 && more instanceof LogSlice slice) {
            Log whole = slice.wholeLog().filter(log -> log.origin.equals(origin)).orElse(null);
            if (whole != null) return whole.with(origin, whole.entries.detached(), whole.noted);
        }
        NotedEntry newest = noted;
        EntryId last = lastId;
        long stamp = stampMillis;
        long steps = stepsMillis;
        int activeVersion = version;
        int activeFormat = format;
        TypeShape activeShape = shape;
        for (Entry entry : more) {
            checkFollows(last, stamp, entry);
            if (NotedEntry.isNoted(entry.content())) {
                newest = new NotedEntry(newest, entry.id(), entry.content());
            }
            if (entry.content() instanceof Content.VersionRaised raised) {
                checkRises(activeVersion, activeFormat, activeShape, raised);
                activeShape = raised.shape();
                activeVersion = raised.version();
                activeFormat = raised.format();
            }
            if (entry.content() instanceof Content.ClockStep step) {
                checkStep(entry.stampMillis() - stamp, step);
                steps += step.millis();
            }
            last = entry.id();
            stamp = entry.stampMillis();
        }
        return new Log(
                origin,
                entries.append(more, totalBytes(size)),
                newest,
                stamp,
                steps,
                activeVersion,
                activeFormat,
                activeShape);
    }

    /** A log with the same last entry. */
    private Log with(LogPosition start, EntryArray held, NotedEntry newest) {
        return new Log(start, held, newest, stampMillis, stepsMillis, version, format, shape);
    }

    private static void checkFollows(EntryId last, long stamp, Entry entry) {
        Invariants.check(
                entry.index().minus(last.index()) == 1,
                "entries follow one another by index",
                last,
                entry.id());
        Invariants.check(
                !entry.epoch().isBefore(last.epoch()),
                "epochs never fall along a log",
                last,
                entry.id());
        Invariants.check(
                entry.stampMillis() >= stamp, "stamps never fall along a log", last, entry.id());
    }

    private static void checkRises(
            int version, int format, TypeShape shape, Content.VersionRaised raised) {
        boolean other =
                raised.format() > format
                        || !raised.shape().hasTypesOf(shape)
                        || !KindMarks.of(raised.shape()).equals(KindMarks.of(shape));
        int lowest = other ? version : version + 1;
        Invariants.check(raised.version() >= lowest, "versions rise along a log", version, raised);
        Invariants.check(raised.format() >= format, "data formats never fall", format, raised);
    }

    private static void checkStep(long advanceMillis, Content.ClockStep step) {
        Invariants.check(
                step.millis() <= advanceMillis,
                "steady time never falls along a log",
                advanceMillis,
                step);
    }

    /** Truncates the entries after {@code last}, which must be in the log or be its base. */
    public Log truncateAfter(Index last) {
        int kept = (int) last.minus(base.index());
        Invariants.check(kept >= 0 && kept <= size, "a cut lies in the log", last, this);
        if (kept == size) return this;
        NotedEntry left = NotedEntry.upTo(noted, last);
        return new Log(
                origin,
                entries.first(kept),
                left,
                stampAt(last),
                stepsMillis(last),
                version(last),
                format(last),
                shape(last));
    }

    /** Compacts the entries up to {@code last}, which must be in the log or be its base. */
    public Log compactUpTo(Index last) {
        int cut = (int) last.minus(base.index());
        Invariants.check(cut >= 0 && cut <= size, "a cut lies in the log", last, this);
        if (cut == 0) return this;
        LogPosition behind = position(last);
        return with(behind, entries.without(cut), NotedEntry.after(behind, noted));
    }

    public MemberHistory memberHistory() {
        return new MemberHistory(noted, lastId.index());
    }

    /** The ids after {@code last}, which a truncation there would discard. */
    public List<EntryId> idsAfter(Index last) {
        List<EntryId> ids = new ArrayList<>();
        for (Entry entry : range(last.next(), lastId().index())) ids.add(entry.id());
        return ids;
    }

    Entry at(int position) {
        return entries.at(position);
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof Log that) || size != that.size || !origin.equals(that.origin)) {
            return false;
        }
        return new LogSlice(this, 0, size).equals(new LogSlice(that, 0, size));
    }

    @Override
    public int hashCode() {
        return 31 * base.hashCode() + lastId().hashCode();
    }

    @Override
    public String toString() {
        return "log(" + base + " .. " + lastId() + ")";
    }
}
