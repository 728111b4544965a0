package io.ringfence.internal.replica.entity.levels;

import java.util.Iterator;
import java.util.List;

/**
 * Reads consecutive segments from a key on. It starts with one page, and then reads more at a time.
 */
final class LevelRun implements Run {
    private static final int PAGES_MAX = 16;

    private final SegmentSource source;
    private final Iterator<Segment> segments;
    private final Cursor cursor = new Cursor();

    /** Null once it was reached. */
    private byte[] fromKey;

    private SegmentIndex index;
    private byte[] buffer = new byte[0];
    private int nextPage;
    private int pages = 1;

    LevelRun(SegmentSource source, List<Segment> segments, byte[] fromKey) {
        this.source = source;
        this.segments = segments.iterator();
        this.fromKey = fromKey;
    }

    /** Moves to the start of that segment. The previous one must have been read to its end. */
    LevelRun next(Segment segment) {
        index = SegmentIndex.read(source, segment);
        nextPage = 0;
        return this;
    }

    @Override
    public Cursor peek() {
        while (!cursor.isValid()) {
            if (index == null || nextPage == index.pages()) {
                if (!segments.hasNext()) return null;
                next(segments.next());
                if (fromKey != null) nextPage = index.pageOf(fromKey);
            }
            readPages();
        }
        return cursor;
    }

    private void readPages() {
        int end = Math.min(index.pages(), nextPage + pages);
        int length = index.length(nextPage, end);
        if (buffer.length < length) {
            buffer = new byte[Math.max(length, pages * EntityPages.PAGE_BYTES)];
        }
        index.readPages(source, nextPage, end, buffer);
        nextPage = end;
        pages = Math.min(PAGES_MAX, 2 * pages);
        cursor.open(buffer, length);
        if (fromKey == null) return;
        while (cursor.isValid() && cursor.compareKey(fromKey) < 0) cursor.advance();
        fromKey = null;
    }

    @Override
    public void skip() {
        cursor.advance();
    }
}
