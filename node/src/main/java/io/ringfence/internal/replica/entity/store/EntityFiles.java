package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.state.SnapshotPeers;
import io.ringfence.internal.replica.state.SnapshotSegments;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.message.Local;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The segments of one replica, which all its states share. The current table is that of the newest
 * snapshot in the journal. Thread-safe; an actor may call the methods that do not say that they
 * block.
 */
@SuppressWarnings("ReferenceEquality") // tables and layouts have an identity
public final class EntityFiles implements EntityTable.Source {
    /** A value that was read ahead of the decision or the query that needs it. */
    public final class Loaded {
        private final EntityTable table;
        private final String id;
        private final EntityCache.Value value;

        /** Null unless the value is an idempotency key's record, whose repeat reads this next. */
        private final Loaded mark;

        private Loaded(EntityTable table, String id) {
            this.table = table;
            this.id = id;
            this.value = new EntityCache.Value(id, table == null ? null : table.peek(id));
            boolean repeated =
                    IdempotencyRecord.isKey(id)
                            && value.bytes() != null
                            && IdempotencyRecord.isOfCommand(EntityPages.key(id), value.bytes());
            this.mark = repeated ? new Loaded(table, IdempotencyRecord.markOf(id)) : null;
        }

        /** Puts the value into the cache. False if it has to be loaded from a newer table. */
        public boolean offer() {
            if (table != null) table.remember(id, value);
            if (mark != null) mark.offer();
            return table == current;
        }

        public int sizeBytes() {
            return value.sizeBytes();
        }
    }

    /** The layout of a snapshot that the journal does not name yet. */
    private record Prepared(SegmentLayout layout, EntityMap state) {}

    /** The table of such a snapshot. */
    private record Next(EntityTable table, EntityMap state) {}

    private final EntityDirectory directory;
    private final Executor executor;
    private final SegmentKeeper keeper;
    private final SegmentCopies copies;
    private final SegmentTransfer transfer;
    private final EntityRepair repair;
    private final PeerSegments peers;
    private final SegmentScrub scrub;
    private final EntityWriter writer;
    private final Map<ChunkedSnapshot, Next> prepared = new HashMap<>();

    /**
     * The result of the last merges, from which the next ones continue; null if the current table
     * has it.
     */
    private Prepared written;

    /** Whether files that no snapshot lists may still spare a transfer, as after a quarantine. */
    private boolean awaitsRebuild = true;

    private volatile Supplier<ChunkStore> store;
    private volatile Optional<ChunkedSnapshot> newest = Optional.empty();
    private volatile EntityTable current;
    private volatile boolean closed;
    private volatile LongSupplier keptBytes;
    private volatile IntSupplier groups = () -> 1;
    private volatile Runnable beforeRead = () -> {};

    /**
     * @param keptBytes see {@link #keptBytes()}. It also limits the caches of {@link EntityTable}
     * @param executor with threads that may block for long
     */
    public EntityFiles(
            EntityDirectory directory,
            Merges.Sizes sizes,
            LongSupplier keptBytes,
            Executor executor) {
        this.directory = directory;
        this.keptBytes = keptBytes;
        this.executor = executor;
        this.keeper = new SegmentKeeper(this, directory, executor);
        this.copies = new SegmentCopies(this, directory);
        this.transfer = new SegmentTransfer(this, directory);
        this.repair = new EntityRepair(this, directory, executor);
        this.peers = new PeerSegments(this, directory);
        this.scrub = new SegmentScrub(this, () -> groups.getAsInt());
        this.writer = new EntityWriter(this, sizes);
    }

    /**
     * Called whenever the replica's actor starts, and before it has a table.
     *
     * @param chunks may block
     * @param external whether the chunks are in a database on another disk
     */
    public void attach(Supplier<ChunkStore> chunks, boolean external, Consumer<Local> rules) {
        store = chunks;
        copies.external(external);
        repair.reportTo(rules);
    }

    /**
     * Called with {@link #attach}, unless the replica is stopped.
     *
     * @param nodeGroups how many groups the node runs
     */
    public void join(ReplicaId self, SnapshotPeers others, IntSupplier nodeGroups) {
        peers.attach(self, others);
        groups = nodeGroups;
    }

    /** Whether the group could not rebuild this replica, which then keeps a second copy. */
    public void fewVoters(boolean are) {
        copies.fewVoters(are);
    }

    /** Whether the segments are in the chunk store too. */
    public boolean hasSecondCopy() {
        return copies.areWanted();
    }

    public EntityDirectory directory() {
        return directory;
    }

    public Executor executor() {
        return executor;
    }

    public EntityRepair repair() {
        return repair;
    }

    public EntityWriter writer() {
        return writer;
    }

    public SnapshotSegments transfer() {
        return transfer;
    }

    void onDamage() {
        transfer.forgetVerified();
    }

    SegmentKeeper keeper() {
        return keeper;
    }

    PeerSegments peers() {
        return peers;
    }

    SegmentScrub scrub() {
        return scrub;
    }

    /** Runs work that may block, unless the replica has stopped by then. */
    void later(long millis, Runnable work) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor)
                .execute(
                        () -> {
                            if (!closed) work.run();
                        });
    }

    /** The current table, if it has that segment; null otherwise. */
    EntityTable tableOf(Segment segment) {
        EntityTable table = current;
        return table != null && table.layout().contains(segment) ? table : null;
    }

    SegmentCopies copies() {
        return copies;
    }

    /** Blocks. */
    ChunkStore store() {
        return store.get();
    }

    /**
     * Like {@link SnapshotReader#readAll}, but the function may leave records unread, and may write
     * segments. Blocks.
     */
    <T> T read(ChunkedSnapshot snapshot, Function<SnapshotReader, T> reading) {
        try {
            return reading.apply(SnapshotReader.of(store(), snapshot));
        } catch (ChunkFailure | StateUnavailable | CancellationException e) {
            throw e;
        } catch (RuntimeException e) {
            SnapshotReader.verify(store(), snapshot);
            throw new ChunkFailure.Unreadable(snapshot, e);
        }
    }

    @Override
    public EntityTable current() {
        return current;
    }

    @Override
    public long keptBytes() {
        return keptBytes.getAsLong();
    }

    /** For tests. With 0, no change stays in the heap after a snapshot. */
    public void limitHeap(long bytes) {
        keptBytes = () -> bytes;
    }

    /** For tests: runs before one entity is read from the disk. */
    public void beforeRead(Runnable hook) {
        beforeRead = hook;
    }

    void beforeRead() {
        beforeRead.run();
    }

    /**
     * The state before the first entry. The replica's earlier states may have had another history.
     */
    public synchronized EntityMap empty() {
        written = null;
        return EntityMap.over(this, 0, StoredTimers.NONE);
    }

    /**
     * Reads an entity into the cache, and waits for one attempt to repair what is damaged. Blocks,
     * and may throw {@link StateUnavailable}.
     */
    public Loaded load(String id) {
        while (true) {
            EntityTable table = current;
            long replaced = repair.replacedFiles();
            try {
                return new Loaded(table, id);
            } catch (StateUnavailable e) {
                if (table != current) continue;
                repair.mendAround(table, EntityPages.key(id));
                if (table == current && repair.replacedFiles() == replaced) throw e;
            }
        }
    }

    /** The newest layout with a count in that range, and with no records after that entry. */
    synchronized SegmentLayout base(long floor, long count, Index at) {
        awaitsRebuild = false;
        Stream<SegmentLayout> known =
                Stream.of(
                        SegmentLayout.EMPTY,
                        current == null ? null : current.layout(),
                        written == null ? null : written.layout());
        return known.filter(each -> each != null && floor <= each.count() && each.isUpTo(count, at))
                .max(SegmentLayout.OLDEST_FIRST)
                .orElseThrow(EntityMap::replaced);
    }

    synchronized void written(SegmentLayout layout, EntityMap state, SnapshotWork work) {
        work.requireWanted();
        written = new Prepared(layout, state);
    }

    /** Throws if the replica has reset its state since it wrote that one. */
    synchronized SegmentLayout written(EntityMap state) {
        if (written == null || written.state() != state) throw EntityMap.replaced();
        return written.layout();
    }

    /** The next merges start from the current table again. */
    synchronized void forgetWritten(Segment damaged) {
        if (written != null && written.layout().contains(damaged)) written = null;
    }

    /** Blocks. */
    void prepared(ChunkedSnapshot snapshot, SegmentLayout layout, EntityMap state) {
        EntityTable previous = current;
        EntityTable table = new EntityTable(this, snapshot, layout, true, previous);
        if (previous != null) table.succeed(previous);
        synchronized (this) {
            prepared.put(snapshot, new Next(table, state));
        }
    }

    /**
     * Switches to the newest snapshot in the journal. Unless it was prepared, there is no table
     * until {@link EntityRepair#restore}.
     */
    public void follow(Optional<ChunkedSnapshot> snapshot) {
        if (!snapshot.equals(newest)) switchTo(snapshot);
        snapshot.ifPresent(transfer::onRecorded);
        repair.retryLater();
        keeper.sweepLater();
    }

    private synchronized void switchTo(Optional<ChunkedSnapshot> snapshot) {
        newest = snapshot;
        awaitsRebuild = snapshot.isEmpty();
        Next next = snapshot.map(prepared::get).orElse(null);
        if (next == null) {
            current = null;
            written = null;
            prepared.clear();
            return;
        }
        current = next.table();
        next.state().release();
        scrub.start(current);
        if (written != null && written.layout() == current.layout()) written = null;
        prepared.keySet().removeIf(each -> each.entryId().compareTo(snapshot.get().entryId()) <= 0);
    }

    /** Makes that the current table, if its snapshot is still the newest. */
    synchronized EntityTable use(
            ChunkedSnapshot snapshot, SegmentLayout layout, boolean segmented) {
        EntityTable table = new EntityTable(this, snapshot, layout, segmented, current);
        if (isNewest(snapshot)) {
            current = table;
            scrub.start(current);
        }
        return table;
    }

    Optional<ChunkedSnapshot> newest() {
        return newest;
    }

    boolean isNewest(ChunkedSnapshot snapshot) {
        return !closed && newest.equals(Optional.of(snapshot));
    }

    /** Those whose segments must stay, whatever the chunk store has. */
    synchronized List<SegmentLayout> layouts() {
        List<SegmentLayout> all = new ArrayList<>();
        if (written != null) all.add(written.layout());
        prepared.values().forEach(each -> all.add(each.table().layout()));
        if (current != null) all.add(current.layout());
        return all;
    }

    /** A head that is being received says which files are still of use. */
    synchronized void onIncoming() {
        awaitsRebuild = false;
    }

    /**
     * Not before the newest snapshot is open, because its head may be damaged. A later run of the
     * replica may already use the directory.
     */
    synchronized boolean maySweep() {
        return !closed && (newest.isPresent() ? current != null : !awaitsRebuild);
    }

    boolean isClosed() {
        return closed;
    }

    /** The replica has stopped for good. Deletes nothing. */
    public void close() {
        closed = true;
        switchTo(Optional.empty());
    }
}
