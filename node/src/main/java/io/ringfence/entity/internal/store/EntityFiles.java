package io.ringfence.entity.internal.store;

import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.persistence.snapshot.SnapshotReader;
import io.ringfence.protocol.effects.StateUnavailable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entity files of one replica, which all its states share. The current file is that of the
 * newest snapshot in the journal. Thread-safe; an actor may call the methods that do not say that
 * they block.
 */
@SuppressWarnings("ReferenceEquality") // tables have an identity
public final class EntityFiles implements EntityTable.Source {
    private static final Logger LOG = LoggerFactory.getLogger(EntityFiles.class);

    /** A value that was read ahead of the decision or the query that needs it. */
    public final class Loaded {
        private final FileTable table;
        private final String id;
        private final EntityCache.Value value;

        private Loaded(FileTable table, String id) {
            this.table = table;
            this.id = id;
            this.value = new EntityCache.Value(id, table == null ? null : table.get(id));
        }

        /** Puts the value into the cache again. False if it has to be loaded from a newer file. */
        public boolean offer() {
            if (table != null) table.remember(id, value);
            return table == current;
        }

        public int sizeBytes() {
            return value.sizeBytes();
        }
    }

    /** The file of a snapshot that the journal does not name yet. */
    private record Prepared(EntityFile file, EntityMap state) {}

    private final EntityDirectory directory;
    private final Executor executor;
    private final EntityRepair repair;

    /** Held while the directory changes. Taken before this object's lock, which covers no I/O. */
    private final Object writing = new Object();

    private final Map<ChunkedSnapshot, Prepared> prepared = new HashMap<>();
    private final List<EntityFile> opened = new ArrayList<>();
    private volatile Optional<ChunkedSnapshot> newest = Optional.empty();
    private volatile FileTable current;
    private volatile boolean closed;
    private volatile LongSupplier keptBytes;
    private volatile Runnable beforeRead = () -> {};

    /**
     * @param keptBytes see {@link #keptBytes()}. It also limits the caches of {@link FileTable}
     * @param executor with threads that may block
     */
    public EntityFiles(EntityDirectory directory, LongSupplier keptBytes, Executor executor) {
        this.directory = directory;
        this.keptBytes = keptBytes;
        this.executor = executor;
        this.repair = new EntityRepair(this, executor);
    }

    public Path directory() {
        return directory.path();
    }

    public EntityRepair repair() {
        return repair;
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

    /** Reads an entity into the cache. Blocks, and may throw {@link StateUnavailable}. */
    public Loaded load(String id) {
        while (true) {
            FileTable table = current;
            try {
                return new Loaded(table, id);
            } catch (StateUnavailable e) {
                if (table == current) throw e;
            }
        }
    }

    /**
     * Reads a new snapshot of that state back into its file. Blocks.
     *
     * @param head reads what precedes the state
     * @param cancelled polled before each page
     */
    public void prepare(
            EntityMap state,
            SnapshotReader reader,
            Consumer<SnapshotReader> head,
            BooleanSupplier cancelled) {
        synchronized (writing) {
            EntityFile file = write(reader, head, cancelled);
            synchronized (this) {
                prepared.put(file.snapshot(), new Prepared(file, state));
            }
        }
    }

    /**
     * Switches to the newest snapshot in the journal, and deletes the other files. Unless its file
     * was prepared, there is none until {@link EntityRepair#restore}.
     */
    public void follow(Optional<ChunkedSnapshot> snapshot) {
        if (!snapshot.equals(newest)) switchTo(snapshot);
        executor.execute(this::sweep);
    }

    private synchronized void switchTo(Optional<ChunkedSnapshot> snapshot) {
        newest = snapshot;
        Optional<Prepared> next = snapshot.map(prepared::get);
        current = next.map(ready -> table(ready.file())).orElse(null);
        next.ifPresent(ready -> ready.state().release());
        prepared.keySet()
                .removeIf(
                        each ->
                                next.isEmpty()
                                        || each.entryId().compareTo(snapshot.get().entryId()) <= 0);
    }

    private FileTable table(EntityFile file) {
        return new FileTable(file, repair, this::keptBytes, () -> beforeRead.run(), executor);
    }

    boolean isNewest(ChunkedSnapshot snapshot) {
        return !closed && newest.equals(Optional.of(snapshot));
    }

    Optional<EntityFile> file() {
        return Optional.ofNullable(current).map(FileTable::file);
    }

    /** Makes the existing file of the newest snapshot the current one. Blocks. */
    EntityFile open(ChunkedSnapshot snapshot) throws IOException {
        synchronized (writing) {
            return use(tracked(snapshot));
        }
    }

    /** Like {@link #open}, but writes the file first. */
    EntityFile build(SnapshotReader reader) {
        synchronized (writing) {
            EntityFile file =
                    use(
                            write(
                                    reader,
                                    SnapshotReader::sessions,
                                    () -> !isNewest(reader.snapshot())));
            sweep();
            return file;
        }
    }

    private synchronized EntityFile use(EntityFile file) {
        if (isNewest(file.snapshot())) current = table(file);
        return file;
    }

    private EntityFile write(
            SnapshotReader reader, Consumer<SnapshotReader> head, BooleanSupplier cancelled) {
        if (closed) throw new CancellationException();
        sweep();
        Path path = directory.fileOf(reader.snapshot());
        try {
            directory.create();
            EntityFileWriter.write(path, reader, head, () -> cancelled.getAsBoolean() || closed);
            return tracked(reader.snapshot());
        } catch (IOException e) {
            throw new StateUnavailable("the entity file " + path + " cannot be written: " + e, e);
        }
    }

    private EntityFile tracked(ChunkedSnapshot snapshot) throws IOException {
        EntityFile file = new EntityFile(directory.fileOf(snapshot), snapshot);
        synchronized (this) {
            opened.add(file);
        }
        if (closed) closeUnused();
        return file;
    }

    private void sweep() {
        synchronized (writing) {
            closeUnused();
            try {
                // A later run of the replica may already use the directory.
                if (!closed) directory.keepOnly(needed());
            } catch (IOException e) {
                warnOfLeftover(e);
            }
        }
    }

    private synchronized List<ChunkedSnapshot> needed() {
        List<ChunkedSnapshot> needed = new ArrayList<>(prepared.keySet());
        newest.ifPresent(needed::add);
        return needed;
    }

    private void closeUnused() {
        try {
            for (EntityFile file : takeUnused()) file.close();
        } catch (IOException e) {
            warnOfLeftover(e);
        }
    }

    private synchronized List<EntityFile> takeUnused() {
        List<EntityFile> unused = new ArrayList<>(opened);
        file().ifPresent(unused::remove);
        prepared.values().forEach(ready -> unused.remove(ready.file()));
        opened.removeAll(unused);
        return unused;
    }

    private void warnOfLeftover(IOException e) {
        LOG.warn("an old entity file cannot be removed from {}: {}", directory(), e.toString());
    }

    /** The replica has stopped for good. Waits for reads in progress, and deletes nothing. */
    public void close() {
        closed = true;
        switchTo(Optional.empty());
        closeUnused();
    }
}
