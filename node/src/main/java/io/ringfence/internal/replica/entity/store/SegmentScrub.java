package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a replica's segments again and again, slowly, so that damage is repaired while its peers
 * still have the bytes (ADR 0090). One step runs at a time.
 */
final class SegmentScrub {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentScrub.class);

    /** For all groups of a node together. */
    static final long BYTES_PER_SECOND = 4 << 20;

    /** Between two passes, and after a failure. */
    static final long PAUSE_MILLIS = 60_000;

    /** The first pass over a large state waits, so that it does not slow the start down. */
    private static final long BYTES_PER_MILLI_OF_DELAY = 16 << 10;

    /** A read from the database costs many times the CPU time of one from a file. */
    private static final long DATABASE_EVERY_NANOS = TimeUnit.DAYS.toNanos(1);

    private static final int DATABASE_COST = 8;

    private final EntityFiles files;
    private final IntSupplier groups;
    private final AtomicBoolean started = new AtomicBoolean();

    /** The rest of this pass. Newer segments were read back when they were written. */
    private final List<Segment> left = new ArrayList<>();

    private boolean checksDatabase;
    private long databaseDueNanos = System.nanoTime();

    /**
     * @param groups how many groups of the node share the rate
     */
    SegmentScrub(EntityFiles files, IntSupplier groups) {
        this.files = files;
        this.groups = groups;
    }

    /** Called whenever the replica gets a table. */
    void start(EntityTable table) {
        if (started.getAndSet(true)) return;
        long bytes = table.layout().bytes() + table.feed().bytes();
        after(Math.min(bytes / BYTES_PER_MILLI_OF_DELAY, PAUSE_MILLIS));
    }

    private void after(long millis) {
        files.later(millis, () -> after(step()));
    }

    /** Checks one segment, and returns the milliseconds until the next step. Blocks. */
    synchronized long step() {
        EntityTable table = files.current();
        if (table == null) return PAUSE_MILLIS;
        try {
            if (left.isEmpty()) startPass(table);
            long costBytes = left.isEmpty() ? 0 : check(left.remove(left.size() - 1));
            long millis = 1_000 * costBytes * groups.getAsInt() / BYTES_PER_SECOND;
            if (!left.isEmpty()) return millis;
            if (checksDatabase) databaseDueNanos = System.nanoTime() + DATABASE_EVERY_NANOS;
            return millis + PAUSE_MILLIS;
        } catch (IOException | RuntimeException e) {
            files.repair().warnOfFailure(e);
            return PAUSE_MILLIS;
        }
    }

    /** The order is random, so that restarts do not keep a long pass from its end. */
    private void startPass(EntityTable table) throws IOException {
        left.addAll(table.layout().segments());
        Collections.shuffle(left);
        checksDatabase = table.isSegmented() && System.nanoTime() - databaseDueNanos >= 0;
        if (checksDatabase) checkHead(table.snapshot());
    }

    /** The state in the heap has all that the head says, so a new snapshot replaces it. */
    private void checkHead(ChunkedSnapshot head) throws IOException {
        boolean damaged = files.repair().isHeadDamaged(head);
        if (!files.isNewest(head)) return;
        if (damaged) {
            LOG.warn("{} is damaged, so a new one is requested. Check the database's disk", head);
            files.peers().requestSnapshot();
        } else if (files.copies().areWanted()) {
            files.copies().writeHead(head);
        }
    }

    /** Returns the cost of the check, as bytes of a file. */
    private long check(Segment segment) throws IOException {
        if (!files.repair().mend(segment)) return 0;
        if (!checksDatabase || !files.copies().areWanted()) return segment.bytes();
        try (SegmentKeeper.Hold hold = files.keeper().hold()) {
            hold.keep(List.of(segment));
            if (files.tableOf(segment) != null) files.copies().mend(segment);
        }
        return (long) DATABASE_COST * segment.bytes();
    }
}
