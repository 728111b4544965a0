package io.ringfence.entity.internal.store;

import io.ringfence.internal.state.StateStorage.Image;
import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.ChunkNames;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.persistence.snapshot.SnapshotReader;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.StateUnavailable;
import io.ringfence.protocol.message.Local;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the two copies of a replica's newest snapshot, its chunks and its entity file, and rebuilds
 * each from the other. If both are damaged, the rules learn that the snapshot is lost (ADR 0016).
 * Thread-safe.
 */
public final class EntityRepair {
    private static final Logger LOG = LoggerFactory.getLogger(EntityRepair.class);

    /** A disk that keeps failing is not rewritten without a pause. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The verification of a large snapshot waits, so that it does not slow the start down. */
    private static final long BYTES_PER_MILLI_OF_DELAY = 16 << 10;

    private static final long DELAY_MILLIS_MAX = 30_000;

    private final EntityFiles files;
    private final Executor executor;
    private final AtomicBoolean queued = new AtomicBoolean();
    private volatile Supplier<ChunkStore> store;
    private volatile Consumer<Local> toRules;
    private long pausedUntilNanos = System.nanoTime();

    EntityRepair(EntityFiles files, Executor executor) {
        this.files = files;
        this.executor = executor;
    }

    /**
     * Called whenever the replica's actor starts, and before it has a file.
     *
     * @param chunks may block
     */
    public void attach(Supplier<ChunkStore> chunks, Consumer<Local> rules) {
        store = chunks;
        toRules = rules;
    }

    /**
     * Opens the file of the newest snapshot without reading its entities, or else builds it.
     * Blocks, and fails like {@link SnapshotReader#readAll}.
     *
     * @throws StateUnavailable if the file cannot be written
     */
    public Image<EntityMap> restore(ChunkedSnapshot snapshot) {
        Optional<EntityFile> found =
                files.file()
                        .filter(file -> file.snapshot().equals(snapshot))
                        .or(() -> open(snapshot));
        if (found.isEmpty()) return read(snapshot, reader -> restored(files.build(reader), reader));
        Image<EntityMap> restored = readHead(found.get());
        long delayMillis = snapshot.bytes() / BYTES_PER_MILLI_OF_DELAY;
        verifyLater(found.get(), Math.min(delayMillis, DELAY_MILLIS_MAX));
        return restored;
    }

    private Image<EntityMap> readHead(EntityFile file) {
        ChunkedSnapshot snapshot = file.snapshot();
        try {
            return read(snapshot, reader -> restored(file, reader));
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            mendChunks(file, e);
            return read(snapshot, reader -> restored(file, reader));
        }
    }

    private Image<EntityMap> restored(EntityFile file, SnapshotReader reader) {
        return new Image<>(
                EntityMap.over(files, file.count()), reader.sessions(), reader.effects());
    }

    private Optional<EntityFile> open(ChunkedSnapshot snapshot) {
        try {
            return Optional.of(files.open(snapshot));
        } catch (FileNotFoundException e) {
            LOG.info("building the entity file in {} from {}", files.directory(), snapshot);
        } catch (IOException e) {
            warnOfDamage(e);
        }
        return Optional.empty();
    }

    /** Like {@link SnapshotReader#readAll}, but the function may leave records unread. */
    private <T> T read(ChunkedSnapshot snapshot, Function<SnapshotReader, T> reading) {
        try {
            return reading.apply(SnapshotReader.of(store.get(), snapshot));
        } catch (ChunkFailure | StateUnavailable | CancellationException e) {
            throw e;
        } catch (RuntimeException e) {
            SnapshotReader.verify(store.get(), snapshot);
            throw new ChunkFailure.Unreadable(snapshot, e);
        }
    }

    private boolean isCurrent(EntityFile file) {
        return files.file().equals(Optional.of(file));
    }

    void rebuildLater(EntityFile file, IOException damage) {
        if (!isCurrent(file) || queued.getAndSet(true)) return;
        CompletableFuture.runAsync(() -> rebuild(file, damage), executor)
                .whenComplete((done, failure) -> queued.set(false));
    }

    /** Blocks. If it fails, the next read of the damage tries again. */
    synchronized void rebuild(EntityFile file, IOException damage) {
        if (!isCurrent(file) || System.nanoTime() - pausedUntilNanos < 0) return;
        warnOfDamage(damage);
        try {
            read(file.snapshot(), files::build);
            LOG.info("rebuilt the entity file in {}", files.directory());
        } catch (RuntimeException e) {
            onFailure(file, e);
        }
        pausedUntilNanos = System.nanoTime() + PAUSE_NANOS;
    }

    private void warnOfDamage(IOException damage) {
        LOG.warn(
                "an entity file is damaged, and is rebuilt from its snapshot. Check the disk of {}:"
                        + " {}",
                files.directory(),
                damage.toString());
    }

    private void verifyLater(EntityFile file, long millis) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor)
                .execute(() -> verify(file));
    }

    private void verify(EntityFile file) {
        if (!isCurrent(file)) return;
        try {
            file.verify();
            verifyChunks(file);
        } catch (IOException e) {
            rebuild(file, e);
        } catch (RuntimeException e) {
            onFailure(file, e);
            if (e instanceof ChunkFailure.Unavailable) verifyLater(file, DELAY_MILLIS_MAX);
        }
    }

    private void verifyChunks(EntityFile file) {
        try {
            SnapshotReader.verify(store.get(), file.snapshot());
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            mendChunks(file, e);
        }
    }

    /**
     * Replaces only chunks that cannot be read. If a readable one is wrong, the sessions that the
     * replica has restored may be wrong too, so the snapshot has to count as lost.
     */
    private synchronized void mendChunks(EntityFile file, ChunkFailure damage) {
        if (!isCurrent(file)) throw damage;
        try {
            file.verify();
            LOG.warn(
                    "a snapshot is damaged, and is repaired from its entity file. Check the"
                            + " database's disk: {}",
                    damage.getMessage());
            for (int number = 0; number < file.snapshot().chunks(); number++) {
                mendChunk(file, number);
            }
        } catch (IOException e) {
            damage.addSuppressed(e);
            throw damage;
        }
        SnapshotReader.verify(store.get(), file.snapshot());
    }

    private void mendChunk(EntityFile file, int number) throws IOException {
        ChunkStore chunks = store.get();
        try {
            SnapshotReader.await(chunks.read(file.snapshot(), number));
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            Payload intact = Payload.wrap(file.chunk(number));
            SnapshotReader.await(chunks.remove(file.snapshot(), number));
            SnapshotReader.await(chunks.write(file.snapshot(), number, intact));
        }
    }

    /** A newer snapshot removes the chunks of this one, and needs no repair. */
    private void onFailure(EntityFile file, RuntimeException e) {
        if (!isCurrent(file)) return;
        if (e instanceof ChunkFailure.Corrupt || e instanceof ChunkFailure.Missing) {
            toRules.accept(new Local.SnapshotLost(ChunkNames.id(file.snapshot()), e.toString()));
        } else {
            LOG.warn(
                    "an entity file cannot be checked or rebuilt now, in {}: {}",
                    files.directory(),
                    e.toString());
        }
    }
}
