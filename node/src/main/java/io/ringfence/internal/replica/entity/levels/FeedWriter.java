package io.ringfence.internal.replica.entity.levels;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.FeedStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rules that turn the records of the feed into segments (ADR 0092). A segment has the records
 * that are left of one range of offsets. So replicas that take their snapshots at different entries
 * write the same segments, and only the first and the last of a stream change. Not thread-safe.
 */
public final class FeedWriter {
    /** A segment is born at the number of its stream, followed by this many bits of its ordinal. */
    private static final int ORDINAL_BITS = 44;

    private final long rangeBytes;
    private final SegmentStore store;
    private final SegmentWriter writer;
    private final Cursor entry = new Cursor();

    public FeedWriter(Merges.Sizes sizes, SegmentStore store) {
        this.rangeBytes = sizes.segmentBytes() / 2;
        this.store = store;
        this.writer = new SegmentWriter(store);
    }

    /** The layout after those changes. */
    public FeedLayout after(FeedLayout before, FeedChanges changes) {
        if (changes.streams().isEmpty()) return FeedLayout.NONE;
        List<Level> levels = new ArrayList<>();
        for (FeedStream stream : changes.streams()) {
            if (!stream.hasAfter(stream.floor())) continue;
            List<Segment> segments = segments(stream, before, changes);
            if (!segments.isEmpty()) levels.add(FeedLayout.level(stream, segments));
        }
        return new FeedLayout(changes.at(), levels);
    }

    private List<Segment> segments(FeedStream stream, FeedLayout before, FeedChanges changes) {
        Index covered = before.at();
        Optional<Predicate<FeedRecord>> erased = changes.erased(stream, covered);
        Output out = new Output(stream, erased.orElse(any -> false));
        List<Segment> stored = before.needed(stream).segments();
        Iterator<FeedRecord> added = changes.added(stream, covered);
        FeedRecord first = added.hasNext() ? added.next() : null;
        for (int i = 0; i < stored.size(); i++) {
            Segment each = stored.get(i);
            boolean isCut = i == 0 && !FeedRecord.idOf(each.first()).isAfter(stream.floor());
            boolean grows =
                    i == stored.size() - 1 && first != null && rangeOf(each) == rangeOf(first);
            if (isCut || grows || erased.filter(gone -> has(each, gone)).isPresent()) {
                FeedLayout.records(each, store).forEachRemaining(out::add);
            } else {
                out.keep(each);
            }
        }
        if (first != null) out.add(first);
        added.forEachRemaining(out::add);
        out.seal();
        return out.segments;
    }

    private boolean has(Segment segment, Predicate<FeedRecord> wanted) {
        for (var all = FeedLayout.records(segment, store); all.hasNext(); ) {
            if (wanted.test(all.next())) return true;
        }
        return false;
    }

    private long rangeOf(Segment segment) {
        return rangeOf(FeedLayout.records(segment, store).next());
    }

    private long rangeOf(FeedRecord record) {
        return record.offset() / rangeBytes;
    }

    /** The segments of one stream, in order. */
    private final class Output {
        private final List<Segment> segments = new ArrayList<>();
        private final FeedStream stream;
        private final Predicate<FeedRecord> erased;

        // Of the open segment.
        private FeedRecord first;
        private long lastOrdinal;

        Output(FeedStream stream, Predicate<FeedRecord> erased) {
            this.stream = stream;
            this.erased = erased;
        }

        void keep(Segment unchanged) {
            seal();
            segments.add(unchanged);
        }

        void add(FeedRecord record) {
            if (!record.id().isAfter(stream.floor()) || erased.test(record)) return;
            if (first != null && rangeOf(first) != rangeOf(record)) seal();
            if (first == null) first = record;
            lastOrdinal = record.ordinal();
            entry.set(FeedRecord.key(record.id()), record.value());
            writer.add(entry);
        }

        /**
         * The negative number tells the segment from those of entities, and from its earlier forms.
         */
        void seal() {
            if (first == null) return;
            long born = ((long) stream.number() << ORDINAL_BITS) ^ first.ordinal();
            segments.add(writer.seal(born, (int) (first.ordinal() - lastOrdinal - 1)));
            first = null;
        }
    }
}
