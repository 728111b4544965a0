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

    /** A range has fewer than 2 to the power of this many records. */
    private static final int SPAN_BITS = 16;

    /**
     * The work on one stream.
     *
     * @param first the first record that is added; null without one
     * @param added the further ones
     */
    private record Plan(
            FeedStream stream,
            List<Segment> stored,
            Optional<Predicate<FeedRecord>> erased,
            FeedRecord first,
            Iterator<FeedRecord> added) {}

    private final long rangeBytes;
    private final SegmentStore store;
    private final SegmentWriter writer;
    private final Cursor entry = new Cursor();
    private final Index at;
    private final List<Plan> plans = new ArrayList<>();

    public FeedWriter(
            Merges.Sizes sizes, SegmentStore store, FeedLayout before, FeedChanges changes) {
        this.rangeBytes = rangeBytes(sizes);
        this.store = store;
        this.writer = new SegmentWriter(store);
        this.at = changes.streams().isEmpty() ? Index.ZERO : changes.at();
        for (FeedStream stream : changes.streams()) {
            if (!stream.hasAfter(stream.floor())) continue;
            Iterator<FeedRecord> added = changes.added(stream, before.at());
            plans.add(
                    new Plan(
                            stream,
                            before.needed(stream),
                            changes.erased(stream, before.at()),
                            added.hasNext() ? added.next() : null,
                            added));
        }
    }

    /** The offsets whose records share a segment. */
    public static long rangeBytes(Merges.Sizes sizes) {
        return sizes.segmentBytes() / 2;
    }

    /** Roughly what {@link #write} searches for erased records, and twice what it adds. */
    public long expectedBytes() {
        long bytes = 0;
        for (Plan each : plans) {
            if (each.first() != null) bytes += 2 * (each.stream().bytes() - each.first().offset());
            if (each.erased().isPresent()) {
                bytes += each.stored().stream().mapToLong(Segment::bytes).sum();
            }
        }
        return bytes;
    }

    /** The layout after the changes. Call it once. */
    public FeedLayout write() {
        List<Level> levels = new ArrayList<>();
        for (Plan each : plans) {
            List<Segment> segments = segments(each);
            if (!segments.isEmpty()) levels.add(FeedLayout.level(each.stream(), segments));
        }
        return new FeedLayout(at, levels);
    }

    private List<Segment> segments(Plan plan) {
        FeedStream stream = plan.stream();
        List<Segment> stored = plan.stored();
        FeedRecord first = plan.first();
        Output out = new Output(stream, plan.erased().orElse(any -> false));
        for (int i = 0; i < stored.size(); i++) {
            Segment each = stored.get(i);
            boolean isCut = i == 0 && !FeedRecord.idOf(each.first()).isAfter(stream.floor());
            boolean grows =
                    i == stored.size() - 1 && first != null && rangeOf(each) == rangeOf(first);
            if (isCut || grows || plan.erased().filter(gone -> has(each, gone)).isPresent()) {
                FeedLayout.records(each, store).forEachRemaining(out::add);
            } else {
                out.keep(each);
            }
        }
        if (first != null) out.add(first);
        plan.added().forEachRemaining(out::add);
        out.seal();
        return out.segments;
    }

    private boolean has(Segment segment, Predicate<FeedRecord> wanted) {
        store.searching(segment);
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
        private int records;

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
            records++;
            entry.set(FeedRecord.key(record.id()), record.value());
            writer.add(entry);
        }

        /**
         * The number is negative, unlike those of entities. It has the distance to the last record,
         * and how many records between were erased, so each form of a segment has its own name.
         */
        void seal() {
            if (first == null) return;
            long born = ((long) stream.number() << ORDINAL_BITS) ^ first.ordinal();
            int span = (int) (lastOrdinal - first.ordinal());
            int gone = span + 1 - records;
            segments.add(writer.seal(born, Integer.MIN_VALUE | gone << SPAN_BITS | span));
            first = null;
            records = 0;
        }
    }
}
