package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Verifies the segment files of a stopped replica. Unlike {@link StoppedEntities}, it repairs
 * nothing.
 */
public final class SegmentInspection {
    /** A file that is not intact. {@code copy} is the name that a copy has in the chunk store. */
    public record Flaw(boolean missing, String problem, ChunkedSnapshot copy) {}

    private final EntityDirectory directory;
    private final Set<Segment> checked = new HashSet<>();

    public SegmentInspection(EntityDirectory directory) {
        this.directory = directory;
    }

    /** Reads the segments that a head's records list, unless an earlier head shares them. */
    public List<Flaw> check(Iterator<byte[]> head) {
        List<Flaw> flaws = new ArrayList<>();
        for (Segment each : SegmentLayout.read(EntityPages.first(head), head).segments()) {
            try {
                if (checked.add(each)) directory.verify(each);
            } catch (IOException e) {
                flaws.add(flaw(each, e));
            }
        }
        return flaws;
    }

    private Flaw flaw(Segment segment, IOException failure) {
        Path file = directory.fileOf(segment);
        ChunkedSnapshot copy = SegmentCopies.nameOf(segment);
        if (Files.notExists(file)) return new Flaw(true, file + " is missing", copy);
        String what = directory.isDamage(segment, failure) ? " is damaged: " : " cannot be read: ";
        return new Flaw(false, file + what + failure.getMessage(), copy);
    }
}
