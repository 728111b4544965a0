package io.ringfence.internal.replica.entity.levels;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The segments that hold the records of the feed after one entry. They follow from the log alone.
 *
 * @param at that entry; zero while the feed has no stream. No head stores it, because a restore or
 *     a recovery moves a snapshot to another entry
 * @param streams a level for each stream that has records, in the order of their numbers. Its
 *     cursor is the stream's number
 */
public record FeedLayout(Index at, List<Level> streams) {
    public static final FeedLayout NONE = new FeedLayout(Index.ZERO, List.of());

    public FeedLayout {
        streams = List.copyOf(streams);
    }

    static Level level(FeedStream stream, List<Segment> segments) {
        return new Level(segments, cursor(stream));
    }

    private static byte[] cursor(FeedStream stream) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(stream.number()).array();
    }

    /** The segments of that stream, of which the oldest comes first. */
    public Level of(FeedStream stream) {
        byte[] cursor = cursor(stream);
        return streams.stream()
                .filter(level -> Arrays.equals(level.cursor(), cursor))
                .findFirst()
                .orElse(Level.EMPTY);
    }

    public long bytes() {
        return streams.stream().mapToLong(Level::bytes).sum();
    }

    /**
     * The size of the segments whose records have all gone from the streams that exist now. It
     * visits no other segment.
     */
    public long droppedBytes(List<FeedStream> now) {
        long dropped = 0;
        for (Level level : streams) {
            int number = ByteBuffer.wrap(level.cursor()).getInt();
            int gone = level.segments().size();
            for (FeedStream each : now) {
                if (each.number() == number) gone = firstAfter(level, each.floor());
            }
            for (int i = 0; i < gone; i++) dropped += level.segments().get(i).bytes();
        }
        return dropped;
    }

    /** The segments of that stream that have a record above its floor. */
    List<Segment> needed(FeedStream stream) {
        Level all = of(stream);
        return all.segments().subList(firstAfter(all, stream.floor()), all.segments().size());
    }

    private static int firstAfter(Level level, EventId id) {
        return level.reaching(following(id));
    }

    /** The least key after that of the id. */
    private static byte[] following(EventId id) {
        byte[] key = FeedRecord.key(id);
        return Arrays.copyOf(key, key.length + 1);
    }

    /** The records of that stream after the id. The iterator blocks, and holds a few pages. */
    public Iterator<FeedRecord> after(FeedStream stream, EventId id, SegmentSource source) {
        return records(of(stream).from(following(id), source));
    }

    /** The records of one segment. Otherwise like {@link #after}. */
    public static Iterator<FeedRecord> records(Segment segment, SegmentSource source) {
        return records(new LevelRun(source, List.of(segment), null));
    }

    private static Iterator<FeedRecord> records(Run run) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return run.peek() != null;
            }

            @Override
            public FeedRecord next() {
                if (!hasNext()) throw new NoSuchElementException();
                FeedRecord record = FeedRecord.read(run.peek());
                run.skip();
                return record;
            }
        };
    }
}
