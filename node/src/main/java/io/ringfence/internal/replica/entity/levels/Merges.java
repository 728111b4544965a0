package io.ringfence.internal.replica.entity.levels;

import java.util.ArrayList;
import java.util.List;

/**
 * The rules that turn changes into levels (ADR 0009). A step is due at a certain change, whenever
 * it is run, so replicas that take their snapshots at different entries write the same segments.
 * Not thread-safe.
 */
public final class Merges {
    /**
     * @param segmentBytes a segment has between a half and one and a half times this size
     * @param stepBytes a step is due after this many bytes were changed or freed
     * @param sweepBytes what a step reads of two adjacent levels, and the size at which the top
     *     level gets another above it
     */
    public record Sizes(int segmentBytes, int stepBytes, int sweepBytes) {
        /** Those of the data format. Tests use smaller ones. */
        public static final Sizes FORMAT = new Sizes(4 << 20, 16 << 20, 64 << 20);
    }

    private final Sizes sizes;
    private final SegmentStore store;
    private final SegmentWriter writer;

    /** Idempotency keys that have expired by this time are dropped. Only a step sets it. */
    private long nowMillis = Long.MIN_VALUE;

    public Merges(Sizes sizes, SegmentStore store) {
        this.sizes = sizes;
        this.store = store;
        this.writer = new SegmentWriter(store);
    }

    /** One level with those entries. */
    public SegmentLayout whole(long count, Run entries) {
        writer.at(count);
        Level all = merge(IdempotencyRecord.purged(entries), Level.EMPTY, true, Long.MAX_VALUE);
        return new SegmentLayout(
                count,
                0,
                0,
                SegmentLayout.Timers.NONE,
                all.segments().isEmpty() ? List.of(Level.EMPTY) : List.of(Level.EMPTY, all));
    }

    /** The layout after those changes. Its summary of the timers is left to the caller. */
    public SegmentLayout after(SegmentLayout before, OrderedChanges changes) {
        int from = changes.lastFullMerge() + 1;
        SegmentLayout start =
                from == 0
                        ? before
                        : whole(
                                before.count() + from,
                                newest(
                                        changes.sorted(0, from - 1),
                                        before.from(Level.START, store)));
        Level tail = start.levels().get(0);
        List<Level> levels = new ArrayList<>(start.levels().subList(1, start.levels().size()));
        long changed = start.changedBytes();
        long freed = start.freedBytes();
        long freedMax = freedMax(levels);
        for (int i = from; i < changes.size(); i++) {
            changed += changes.bytes(i);
            freed += changes.freedBytes(i);
            if (changed + freed < sizes.stepBytes() && freed < freedMax) continue;
            writer.at(before.count() + i + 1);
            step(newest(changes.sorted(from, i + 1), tail.from(Level.START, store)), levels);
            store.keepOnly(levels);
            from = i + 1;
            tail = Level.EMPTY;
            changed = 0;
            freed = 0;
            freedMax = freedMax(levels);
        }
        long count = before.count() + changes.size();
        if (from < changes.size()) {
            // All of the tail is written anew, so that earlier snapshots leave no trace in it.
            writer.at(count);
            Run entries =
                    newest(changes.sorted(from, changes.size()), tail.from(Level.START, store));
            tail = merge(entries, Level.EMPTY, levels.isEmpty(), Long.MAX_VALUE);
        }
        levels.add(0, tail);
        return new SegmentLayout(count, changed, freed, SegmentLayout.Timers.NONE, levels);
    }

    private static Run newest(Run newer, Run older) {
        return MergedRuns.of(List.of(newer, older));
    }

    /** A small state takes its step early, once a quarter of it is obsolete. */
    private long freedMax(List<Level> levels) {
        return Math.max(sizes.stepBytes() / 256, levels.stream().mapToLong(Level::bytes).sum() / 4);
    }

    private void step(Run changes, List<Level> levels) {
        if (levels.isEmpty() || levels.get(0).bytes() > sizes.sweepBytes()) {
            levels.add(0, Level.EMPTY);
        }
        nowMillis = lastWrittenMillis(levels);
        levels.set(0, merge(changes, levels.get(0), levels.size() == 1, Long.MAX_VALUE));
        nowMillis = lastWrittenMillis(levels);
        levels.replaceAll(this::withoutExpired);
        for (int upper = 0; upper + 1 < levels.size(); upper++) sweep(levels, upper);
        nowMillis = Long.MIN_VALUE;
        levels.removeIf(level -> level.segments().isEmpty());
    }

    /** Steady time has passed this time, and all replicas have these levels. */
    private static long lastWrittenMillis(List<Level> levels) {
        return levels.stream()
                .flatMap(level -> level.segments().stream())
                .mapToLong(each -> each.times().writtenMillis())
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /** No merge reaches the records of entities that get no further commands. */
    private Level withoutExpired(Level level) {
        return level.with(
                level.segments().stream()
                        .filter(
                                each ->
                                        !each.hasRecords()
                                                || each.times().expiryMillis() > nowMillis)
                        .toList());
    }

    /**
     * Moves entries into the level below, from the cursor on. At the level's end the cursor starts
     * again.
     */
    private void sweep(List<Level> levels, int number) {
        Level upper = levels.get(number);
        List<Segment> all = upper.segments();
        byte[] cursor = upper.reaching(upper.cursor()) < all.size() ? upper.cursor() : Level.START;
        Run moved = upper.from(cursor, store);
        levels.set(
                number + 1,
                merge(
                        moved,
                        levels.get(number + 1),
                        number + 2 == levels.size(),
                        sizes.sweepBytes()));
        byte[] next = moved.peek() == null ? Level.START : moved.peek().key();
        // What is left of the first and the last segment that were read becomes one.
        Output left = new Output(false);
        left.keep(all.subList(0, upper.reaching(cursor)));
        if (cursor.length > 0) {
            left.copyBefore(upper.from(all.get(upper.reaching(cursor)).first(), store), cursor);
        }
        int rest = next.length == 0 ? all.size() : upper.reaching(next) + 1;
        left.copyBefore(moved, firstKey(all, rest));
        left.keep(all.subList(rest, all.size()));
        levels.set(number, new Level(left.segments, next));
    }

    /** Null beyond the last segment. */
    private static byte[] firstKey(List<Segment> all, int number) {
        return number < all.size() ? all.get(number).first() : null;
    }

    private static boolean isBefore(Cursor entry, byte[] end) {
        return entry != null && (end == null || entry.compareKey(end) < 0);
    }

    /**
     * Merges entries into a level until they end, or until about that many bytes were read. A
     * segment takes the entries up to the next segment's first key. One that takes none stays,
     * unless it has to fill up a small one.
     *
     * @param bottom whether no level is below, so that deletions are dropped
     */
    private Level merge(Run upper, Level lower, boolean bottom, long bytesMax) {
        List<Segment> all = lower.segments();
        LevelRun stored = new LevelRun(store, List.of(), null);
        Output out = new Output(bottom);
        long taken = 0;
        long read = 0;
        int next = 0;
        while ((upper.peek() != null && taken + read < bytesMax)
                || (out.isSmall() && next < all.size())) {
            if (!out.isSmall()) {
                int first = next;
                while (next + 1 < all.size() && !isBefore(upper.peek(), firstKey(all, next + 1))) {
                    next++;
                }
                if (next > first) out.keep(all.subList(first, next));
            }
            Segment older = next < all.size() ? all.get(next++) : null;
            if (older != null) {
                out.unreadBytes = older.pageBytes();
                read += out.unreadBytes;
                stored.next(older);
            }
            taken += out.merge(upper, firstKey(all, next), bytesMax - taken, stored);
            if (older != null) store.replaced(older);
        }
        out.keep(all.subList(next, all.size()));
        return lower.with(out.segments);
    }

    /** The segments of one level, in order. */
    private final class Output {
        private final List<Segment> segments = new ArrayList<>();
        private final boolean dropsDeletions;

        /** Of the segment that is being merged. */
        private int unreadBytes;

        Output(boolean dropsDeletions) {
            this.dropsDeletions = dropsDeletions;
        }

        boolean isSmall() {
            return writer.bytes() > 0 && writer.bytes() < sizes.segmentBytes() / 2;
        }

        /** Ends the open segment, and adds those unchanged. */
        void keep(List<Segment> unchanged) {
            if (writer.bytes() > 0) segments.add(writer.seal());
            segments.addAll(unchanged);
        }

        /** A segment is cut only where half a segment is left, or where it is too large. */
        private void add(Cursor entry) {
            if (dropsDeletions && entry.isDeletion()) return;
            if (IdempotencyRecord.is(entry) && IdempotencyRecord.expiryMillis(entry) <= nowMillis) {
                return;
            }
            int size = sizes.segmentBytes();
            boolean full =
                    writer.bytes() >= size && writer.bytes() + unreadBytes >= size + size / 2;
            if (full || writer.isEndedBy(entry)) keep(List.of());
            writer.add(entry);
        }

        void copyBefore(Run entries, byte[] end) {
            for (; isBefore(entries.peek(), end); entries.skip()) add(entries.peek());
        }

        /**
         * Takes all older entries, and the newer ones before that key, up to that size. Returns
         * their size.
         */
        long merge(Run newer, byte[] end, long bytesMax, Run older) {
            long taken = 0;
            for (Cursor change = newer.peek();
                    taken < bytesMax && isBefore(change, end);
                    change = newer.peek()) {
                copyUpTo(older, change);
                add(change);
                taken += change.size();
                newer.skip();
            }
            copyUpTo(older, null);
            return taken;
        }

        /** Leaves out the entry that the change replaces. Copies all without a change. */
        private void copyUpTo(Run older, Cursor change) {
            for (Cursor each = older.peek(); each != null; each = older.peek()) {
                int order = change == null ? -1 : each.compareKey(change);
                if (order > 0) return;
                if (order < 0) add(each);
                unreadBytes -= each.size();
                older.skip();
            }
        }
    }
}
