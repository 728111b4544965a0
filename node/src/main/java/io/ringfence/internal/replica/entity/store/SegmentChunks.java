package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.Snapshot;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Numbers the chunks of a snapshot's segments. They follow those of its head, and have at most the
 * same size.
 */
final class SegmentChunks {
    /** A chunk's place in its segment. */
    record Part(Segment segment, int offset, int length) {}

    private final int chunkBytes;
    private final long feedBytes;
    private final List<Segment> segments;

    /** The first chunk of each segment, and then the number of all chunks. */
    private final int[] starts;

    SegmentChunks(ChunkedSnapshot head, SegmentLayout layout) {
        this.chunkBytes = head.chunkBytes();
        this.feedBytes = layout.feed().bytes();
        this.segments = layout.segments();
        this.starts = new int[segments.size() + 1];
        starts[0] = head.chunks();
        for (int i = 0; i < segments.size(); i++) {
            starts[i + 1] = Math.addExact(starts[i], chunks(segments.get(i)));
        }
    }

    List<Segment> segments() {
        return segments;
    }

    int chunks(Segment segment) {
        return (segment.bytes() - 1) / chunkBytes + 1;
    }

    int firstChunk(Segment segment) {
        return starts[segments.indexOf(segment)];
    }

    /** Adds the segments to the description of their head. */
    Snapshot addTo(Snapshot head) {
        return head.withSegments(
                        starts[segments.size()] - starts[0],
                        segments.stream().mapToLong(Segment::bytes).sum())
                .withFeedBytes(feedBytes);
    }

    /** The chunks of the head, and of those segments. */
    ChunkRanges chunksOf(Predicate<Segment> wanted) {
        ChunkRanges ranges = ChunkRanges.first(starts[0]);
        for (int i = 0; i < segments.size(); i++) {
            if (wanted.test(segments.get(i))) {
                ranges = ranges.plus(starts[i], starts[i + 1] - starts[i]);
            }
        }
        return ranges;
    }

    Part part(int chunk) {
        int found = Arrays.binarySearch(starts, chunk);
        int number = found >= 0 ? found : -found - 2;
        if (number < 0 || number == segments.size()) {
            throw new IllegalArgumentException("no segment has the chunk " + chunk);
        }
        Segment segment = segments.get(number);
        int offset = (chunk - starts[number]) * chunkBytes;
        return new Part(segment, offset, Math.min(chunkBytes, segment.bytes() - offset));
    }
}
