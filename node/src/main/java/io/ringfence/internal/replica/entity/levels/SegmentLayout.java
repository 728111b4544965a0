package io.ringfence.internal.replica.entity.levels;

import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Index;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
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
 * @param feed the records that the snapshot keeps for consumers. If it has segments, the first
 *     record has version 3, and also the number of levels of entities
 */
public record SegmentLayout(
        long count,
        long changedBytes,
        long freedBytes,
        Timers timers,
        List<Level> levels,
        FeedLayout feed) {
    public static final SegmentLayout EMPTY =
            new SegmentLayout(0, 0, 0, Timers.NONE, List.of(Level.EMPTY));

    /** The order of the log. Entries that change no entity may still change the feed. */
    public static final Comparator<SegmentLayout> OLDEST_FIRST =
            Comparator.comparingLong(SegmentLayout::count).thenComparing(each -> each.feed().at());

    private static final byte VERSION = 2;
    private static final int NUMBERS_BYTES = 1 + 5 * Long.BYTES;
    private static final byte VERSION_WITH_FEED = 3;
    private static final int NUMBERS_WITH_FEED_BYTES = NUMBERS_BYTES + Integer.BYTES;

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

    /** Without a feed. */
    public SegmentLayout(
            long count, long changedBytes, long freedBytes, Timers timers, List<Level> levels) {
        this(count, changedBytes, freedBytes, timers, levels, FeedLayout.NONE);
    }

    /**
     * Whether a snapshot with that first record has a layout, and not the pages of data format 4.
     */
    public static boolean startsWith(byte[] first) {
        return (first.length == NUMBERS_BYTES && first[0] == VERSION)
                || (first.length == NUMBERS_WITH_FEED_BYTES && first[0] == VERSION_WITH_FEED);
    }

    /** Takes all remaining records. They do not have {@link FeedLayout#at}. */
    public static SegmentLayout read(byte[] first, Iterator<byte[]> rest) {
        if (!startsWith(first)) {
            throw new IllegalArgumentException("the snapshot lists no segments");
        }
        List<Level> levels = new ArrayList<>();
        rest.forEachRemaining(each -> levels.add(Level.read(each)));
        ByteBuffer in = ByteBuffer.wrap(first).position(1);
        long count = in.getLong();
        long changed = in.getLong();
        long freed = in.getLong();
        Timers timers = new Timers(in.getLong(), in.getLong());
        if (!in.hasRemaining()) return new SegmentLayout(count, changed, freed, timers, levels);

        int ofEntities = in.getInt();
        FeedLayout feed = new FeedLayout(Index.ZERO, levels.subList(ofEntities, levels.size()));
        return new SegmentLayout(
                count, changed, freed, timers, levels.subList(0, ofEntities), feed);
    }

    /** Like {@link #read}, for a layout that later snapshots continue from. */
    public static SegmentLayout ofHead(byte[] first, SnapshotReader rest) {
        Index at =
                rest.effects().feed().streams().isEmpty()
                        ? Index.ZERO
                        : rest.snapshot().entryId().index();
        SegmentLayout layout = read(first, rest);
        return layout.with(new FeedLayout(at, layout.feed().streams()));
    }

    public Iterator<byte[]> records() {
        boolean hasFeed = !feed.streams().isEmpty();
        ByteBuffer first =
                ByteBuffer.allocate(hasFeed ? NUMBERS_WITH_FEED_BYTES : NUMBERS_BYTES)
                        .put(hasFeed ? VERSION_WITH_FEED : VERSION)
                        .putLong(count)
                        .putLong(changedBytes)
                        .putLong(freedBytes)
                        .putLong(timers.count())
                        .putLong(timers.fromMillis());
        if (hasFeed) first.putInt(levels.size());
        return Stream.concat(Stream.of(first.array()), allLevels().stream().map(Level::record))
                .iterator();
    }

    /** Those of the entities, and then those of the feed. */
    public List<Level> allLevels() {
        return Stream.concat(levels.stream(), feed.streams().stream()).toList();
    }

    public SegmentLayout with(FeedLayout other) {
        return new SegmentLayout(count, changedBytes, freedBytes, timers, levels, other);
    }

    public SegmentLayout with(Timers others) {
        return new SegmentLayout(count, changedBytes, freedBytes, others, levels, feed);
    }

    /**
     * In the order of transfers and backups: the feed and the lowest level, which change least,
     * come first.
     */
    public List<Segment> segments() {
        List<Segment> all = new ArrayList<>();
        List<Level> every = allLevels();
        for (int i = every.size() - 1; i >= 0; i--) all.addAll(every.get(i).segments());
        return all;
    }

    /** Whether it has no later change than that many, and no record after that entry. */
    public boolean isUpTo(long changes, Index at) {
        return count <= changes && !feed.at().isAfter(at);
    }

    public boolean contains(Segment segment) {
        return allLevels().stream()
                .anyMatch(
                        level -> {
                            int number = level.segmentOf(segment.first());
                            return number >= 0 && level.segments().get(number).equals(segment);
                        });
    }

    /** Of the entities, without the feed. */
    public long bytes() {
        return levels.stream().mapToLong(Level::bytes).sum();
    }

    /** The newest entry of each key from that one on, which may be a deletion. */
    public Run from(byte[] key, SegmentSource source) {
        return MergedRuns.of(levels.stream().map(level -> level.from(key, source)).toList());
    }
}
