package io.ringfence.internal.replica.entity.levels;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The segments that hold the entities after some count of changes. It follows from those changes
 * alone. Its records are the state in the head of a snapshot: a version byte with the numbers, and
 * then each level.
 *
 * @param changedBytes the size of the changes since the last step
 * @param freedBytes what those changes have made obsolete
 * @param levels the newest comes first. That one is the tail, which has the changes since the last
 *     step
 */
public record SegmentLayout(
        long count, long changedBytes, long freedBytes, Timers timers, List<Level> levels) {
    public static final SegmentLayout EMPTY =
            new SegmentLayout(0, 0, 0, Timers.NONE, List.of(Level.EMPTY));

    private static final byte VERSION = 2;
    private static final int NUMBERS_BYTES = 1 + 5 * Long.BYTES;

    /**
     * The entries that are timers.
     *
     * @param fromMillis none of them is due before this time
     */
    public record Timers(long count, long fromMillis) {
        public static final Timers NONE = new Timers(0, Long.MAX_VALUE);
    }

    public SegmentLayout {
        levels = List.copyOf(levels);
    }

    /**
     * Whether a snapshot with that first record has a layout, and not the pages of data format 4.
     */
    public static boolean startsWith(byte[] first) {
        return first.length == NUMBERS_BYTES && first[0] == VERSION;
    }

    /** Takes all remaining records. */
    public static SegmentLayout read(byte[] first, Iterator<byte[]> rest) {
        if (!startsWith(first)) {
            throw new IllegalArgumentException("the snapshot lists no segments");
        }
        List<Level> levels = new ArrayList<>();
        rest.forEachRemaining(each -> levels.add(Level.read(each)));
        ByteBuffer in = ByteBuffer.wrap(first).position(1);
        return new SegmentLayout(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new Timers(in.getLong(), in.getLong()),
                levels);
    }

    public Iterator<byte[]> records() {
        byte[] first =
                ByteBuffer.allocate(NUMBERS_BYTES)
                        .put(VERSION)
                        .putLong(count)
                        .putLong(changedBytes)
                        .putLong(freedBytes)
                        .putLong(timers.count())
                        .putLong(timers.fromMillis())
                        .array();
        return Stream.concat(Stream.of(first), levels.stream().map(Level::record)).iterator();
    }

    public SegmentLayout with(Timers others) {
        return new SegmentLayout(count, changedBytes, freedBytes, others, levels);
    }

    /**
     * In the order of transfers and backups: the lowest level, which changes least, comes first.
     */
    public List<Segment> segments() {
        List<Segment> all = new ArrayList<>();
        for (int i = levels.size() - 1; i >= 0; i--) all.addAll(levels.get(i).segments());
        return all;
    }

    public boolean contains(Segment segment) {
        return levels.stream()
                .anyMatch(
                        level -> {
                            int number = level.segmentOf(segment.first());
                            return number >= 0 && level.segments().get(number).equals(segment);
                        });
    }

    public long bytes() {
        return levels.stream().mapToLong(Level::bytes).sum();
    }

    /** The newest entry of each key from that one on, which may be a deletion. */
    public Run from(byte[] key, SegmentSource source) {
        return MergedRuns.of(levels.stream().map(level -> level.from(key, source)).toList());
    }
}
