package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.Level;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.entity.levels.SegmentSource;
import io.ringfence.internal.replica.entity.store.PeerSegments.Prospect;
import io.ringfence.internal.replica.state.StateStorage.Image;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.internal.message.Local;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a replica's newest snapshot, and mends its segments from their {@link SegmentCopies}, or
 * else from {@link PeerSegments}. Only if no peer can help do the rules learn that the snapshot is
 * lost (ADR 0009). Thread-safe.
 */
public final class EntityRepair {
    private static final Logger LOG = LoggerFactory.getLogger(EntityRepair.class);

    /** The pause between two attempts to repair. It doubles while they fail. */
    private static final long PAUSE_MILLIS_MIN = 500;

    private static final long PAUSE_MILLIS_MAX = 30_000;

    private final EntityFiles files;
    private final EntityDirectory directory;
    private final Executor executor;
    private final Set<Segment> queued = ConcurrentHashMap.newKeySet();

    /**
     * Their files stay until they are replaced, because the other pages may be all that is left.
     */
    private final Set<Segment> damaged = ConcurrentHashMap.newKeySet();

    /** Fair, so that a request does not wait for the repair of a whole directory. */
    private final Lock mending = new ReentrantLock(true);

    private final AtomicLong replacedFiles = new AtomicLong();
    private final AtomicBoolean retrying = new AtomicBoolean();
    private volatile long warnedAtNanos = System.nanoTime() - TimeUnit.DAYS.toNanos(1);
    private volatile Consumer<Local> toRules;

    EntityRepair(EntityFiles files, EntityDirectory directory, Executor executor) {
        this.files = files;
        this.directory = directory;
        this.executor = executor;
    }

    void reportTo(Consumer<Local> rules) {
        toRules = rules;
    }

    /**
     * Opens the newest snapshot. In data format 5 that reads only the head. Blocks, and fails like
     * {@link SnapshotReader#readAll}.
     *
     * @throws StateUnavailable if a segment cannot be written
     */
    public Image<EntityMap> restore(ChunkedSnapshot snapshot) {
        try {
            return files.read(snapshot, this::open);
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing damage) {
            try {
                if (!isHeadDamaged(snapshot) || !files.copies().restoreHead(snapshot)) throw damage;
            } catch (IOException e) {
                damage.addSuppressed(e);
                throw damage;
            }
            LOG.warn(
                    "a snapshot is damaged, and was repaired from its file. Check the database's"
                            + " disk: {}",
                    damage.getMessage());
            return files.read(snapshot, this::open);
        }
    }

    boolean isHeadDamaged(ChunkedSnapshot head) {
        try {
            SnapshotReader.verify(files.store(), head);
            return false;
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            return true;
        }
    }

    private Image<EntityMap> open(SnapshotReader reader) {
        ChunkedSnapshot head = reader.snapshot();
        byte[] first = EntityPages.first(reader);
        EntityTable table = files.current();
        if (SegmentLayout.startsWith(first)) {
            table = open(head, SegmentLayout.ofHead(first, reader));
        } else if (table == null || !table.snapshot().equals(head)) table = build(first, reader);
        files.keeper().sweepLater();
        return new Image<>(table.state(), reader.sessions(), reader.effects());
    }

    /** Entries are applied without a read, so the peers may deliver the segments later. */
    private EntityTable open(ChunkedSnapshot head, SegmentLayout layout) {
        List<Segment> segments = files.keeper().remember(head, layout).segments();
        List<Segment> lacking = segments.stream().filter(each -> !isUsable(each)).toList();
        if (!lacking.isEmpty()) {
            LOG.warn(
                    "{} of the {} segments in {} are missing or damaged, and are read from the"
                            + " database or from other replicas",
                    lacking.size(),
                    segments.size(),
                    directory.path());
        }
        for (Segment each : lacking) {
            if (!restoreFile(each) && !files.peers().exist()) {
                throw corrupt(head, each, "it is missing or damaged, and has no intact copy");
            }
        }
        EntityTable table = files.use(head, layout, true);
        retryLater();
        return table;
    }

    /** A snapshot in data format 4 has all entities, and the segments are only a copy of it. */
    private EntityTable build(byte[] first, SnapshotReader reader) {
        LOG.info("writing the segments in {} from {}", directory.path(), reader.snapshot());
        AtomicReference<EntityTable> table = new AtomicReference<>();
        files.writer()
                .build(
                        first,
                        reader,
                        SnapshotPacer.unlimited(),
                        layout -> table.set(files.use(reader.snapshot(), layout, false)));
        return table.get();
    }

    /** Whether its file has the right size, and no known damage. */
    boolean isUsable(Segment segment) {
        return directory.has(segment) && !damaged.contains(segment);
    }

    /** The segments of the current table that wait for their repair. */
    List<Segment> unrepaired() {
        return damaged.stream().filter(each -> files.tableOf(each) != null).toList();
    }

    void onReplaced(Segment segment) {
        if (!damaged.contains(segment) && !queued.contains(segment)) return;
        replacedFiles.incrementAndGet();
        damaged.remove(segment);
    }

    /** How often a suspect file was replaced. */
    long replacedFiles() {
        return replacedFiles.get();
    }

    /**
     * Replaces a damaged file of any snapshot, or throws {@link ChunkFailure.Corrupt}. Blocks.
     *
     * @param fromPeers false while a peer's repair waits, because each might wait for the other
     */
    void replace(ChunkedSnapshot head, Segment segment, IOException damage, boolean fromPeers) {
        if (restoreFile(segment)) {
            warnOfDamage("the database", damage);
        } else if (!fromPeers || fetch(head, segment, damage).prospect() != Prospect.INTACT) {
            mendLater(segment);
            throw corrupt(head, segment, damage.toString());
        }
    }

    /** False, and the segment counts as damaged, if the database has no intact copy. */
    private boolean restoreFile(Segment segment) {
        try {
            files.copies().restore(segment);
            return true;
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            damaged.add(segment);
            return false;
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
    }

    private PeerSegments.Result fetch(ChunkedSnapshot head, Segment segment, IOException damage) {
        try {
            PeerSegments.Result result = files.peers().fetch(head, segment);
            if (result.prospect() == Prospect.INTACT) warnOfDamage(result.detail(), damage);
            return result;
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
    }

    /** Other nodes log this text too, so it says whose file it is about. */
    private ChunkFailure corrupt(ChunkedSnapshot head, Segment segment, String why) {
        return new ChunkFailure.Corrupt(
                head,
                "the segment %s is damaged on the disk of %s: %s"
                        .formatted(directory.fileOf(segment), files.peers().self(), why));
    }

    private void warnOfDamage(String source, IOException damage) {
        LOG.warn(
                "a segment was damaged, and was repaired from {}. Check the disk of {}: {}",
                source,
                directory.path(),
                damage.toString());
    }

    /** For reads that may run on an actor's thread. They fail at once. */
    SegmentSource mendingLater() {
        return source(
                segment -> {
                    mendLater(segment);
                    return false;
                });
    }

    SegmentSource mendingNow() {
        return source(this::mend);
    }

    private SegmentSource source(Predicate<Segment> repair) {
        return new SegmentSource() {
            @Override
            public void read(Segment segment, int offset, byte[] into, int length)
                    throws IOException {
                directory.read(segment, offset, into, length);
            }

            @Override
            public boolean mend(Segment segment, IOException failure) {
                return repair.test(segment);
            }
        };
    }

    private void mendLater(Segment segment) {
        if (!queued.add(segment)) return;
        executor.execute(
                () -> {
                    if (mend(segment)) queued.remove(segment);
                    else files.later(PAUSE_MILLIS_MIN, () -> queued.remove(segment));
                });
    }

    /** Repairs the suspect segments that may have that key, after its read has failed. Blocks. */
    void mendAround(EntityTable table, byte[] key) {
        for (Level level : table.layout().levels()) {
            int number = level.segmentOf(key);
            Segment segment = number < 0 ? null : level.segments().get(number);
            if (segment != null && (queued.contains(segment) || damaged.contains(segment))) {
                mend(segment);
            }
        }
    }

    /**
     * Tries again until the current table has no damage. The rules ignore the loss of a snapshot
     * that is no longer the newest, so they learn of it again.
     */
    void retryLater() {
        if (!unrepaired().isEmpty() && !retrying.getAndSet(true)) retryAfter(PAUSE_MILLIS_MIN);
    }

    private void retryAfter(long millis) {
        files.later(
                millis,
                () -> {
                    retry();
                    retrying.set(false);
                    if (!unrepaired().isEmpty() && !retrying.getAndSet(true)) {
                        retryAfter(Math.min(2 * millis, PAUSE_MILLIS_MAX));
                    }
                });
    }

    /**
     * Only a snapshot gets rid of a segment that the peers have merged away. After a late repair
     * one is due too, because the damage may have made the last one fail. Blocks.
     */
    void retry() {
        boolean needsSnapshot = false;
        for (Segment each : unrepaired()) {
            Prospect prospect = attempt(each);
            if (prospect == Prospect.LOST) return;
            needsSnapshot |= prospect != Prospect.PENDING;
        }
        if (needsSnapshot) files.peers().requestSnapshot();
    }

    /** Whether the segment is in the current table, and is intact now. Blocks. */
    boolean mend(Segment segment) {
        if (attempt(segment) == Prospect.INTACT) return true;
        retryLater();
        return false;
    }

    private Prospect attempt(Segment segment) {
        mending.lock();
        try {
            if (files.tableOf(segment) == null) {
                files.forgetWritten(segment);
                return Prospect.PENDING;
            }
            directory.verify(segment);
            damaged.remove(segment);
            return Prospect.INTACT;
        } catch (IOException damage) {
            EntityTable table = files.tableOf(segment);
            return table == null ? Prospect.PENDING : attempt(table, segment, damage);
        } finally {
            mending.unlock();
        }
    }

    private Prospect attempt(EntityTable table, Segment segment, IOException damage) {
        ChunkedSnapshot head = table.snapshot();
        try {
            if (!directory.isDamage(segment, damage)) throw new UncheckedIOException(damage);
            if (!damaged.contains(segment)) files.onDamage();
            if (!table.isSegmented()) {
                files.read(head, reader -> build(EntityPages.first(reader), reader));
            } else if (!restoreFile(segment)) {
                return fetchOrWait(head, segment, damage);
            }
            warnOfDamage("the database", damage);
            return Prospect.INTACT;
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            toRules.accept(new Local.SnapshotLost(ChunkNames.id(head), e.getMessage()));
            return Prospect.LOST;
        } catch (RuntimeException e) {
            warnOfFailure(e);
            return Prospect.PENDING;
        }
    }

    private Prospect fetchOrWait(ChunkedSnapshot head, Segment segment, IOException damage) {
        PeerSegments.Result result = fetch(head, segment, damage);
        if (result.prospect() == Prospect.LOST) {
            throw corrupt(head, segment, damage + ". It has no intact copy: " + result.detail());
        }
        if (result.prospect() != Prospect.INTACT
                && System.nanoTime() - warnedAtNanos > TimeUnit.MINUTES.toNanos(1)) {
            warnedAtNanos = System.nanoTime();
            LOG.warn(
                    "the damaged segment {} waits for its repair: {}. Check that disk",
                    directory.fileOf(segment),
                    result.detail());
        }
        return result.prospect();
    }

    void warnOfFailure(Exception e) {
        if (!files.isClosed()) {
            LOG.warn(
                    "a segment in {} cannot be checked or repaired now: {}",
                    directory.path(),
                    e.toString());
        }
    }
}
