package io.ringfence.entity.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.snapshot.SnapshotReader;
import io.ringfence.persistence.snapshot.SnapshotRecords;
import io.ringfence.persistence.snapshot.SnapshotWriter;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.session.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Entity files over chunks in memory. Their background work runs only when the test says so. */
final class StoredReplica implements AutoCloseable {
    static final int KEPT_BYTES = 4 << 10;

    final String disk = UUID.randomUUID().toString();
    final List<Local> toRules = new ArrayList<>();
    final EntityDirectory directory;
    EntityFiles files;
    ChunkedSnapshot newest;

    private final ChunkStore store;
    private final BlockingQueue<Runnable> background = new LinkedBlockingQueue<>();
    private int index;

    StoredReplica(Path data) {
        String settings = "ringfence.chunk-store { memory-chunk-bytes = 5000, disk = \"%s\" }";
        this.store =
                new MemoryChunks(ConfigFactory.parseString(settings.formatted(disk)))
                        .open("g", ReplicaId.of("r1"), Ownership.BY_DIRECTORY);
        this.directory = EntityDirectory.of(data, "g-0");
        start();
    }

    private void start() {
        files = new EntityFiles(directory, () -> KEPT_BYTES, background::add);
        files.repair().attach(() -> store, toRules::add);
    }

    EntityMap empty() {
        return EntityMap.over(files, 0);
    }

    /** Writes only the chunks. */
    ChunkedSnapshot write(EntityMap state) {
        var records =
                new SnapshotRecords(
                        Sessions.NONE, PendingEffects.NONE, new EntitySnapshots().encode(state));
        return SnapshotWriter.write(store, EntryId.of(1, ++index), records, Runnable::run).join();
    }

    ChunkedSnapshot prepare(EntityMap state, BooleanSupplier cancelled) {
        ChunkedSnapshot written = write(state);
        files.prepare(
                state, SnapshotReader.of(store, written), SnapshotReader::sessions, cancelled);
        return written;
    }

    /** The journal names that snapshot. */
    void record(ChunkedSnapshot snapshot) {
        newest = snapshot;
        files.follow(Optional.of(snapshot));
        while (!background.isEmpty()) background.remove().run();
    }

    void snapshot(EntityMap state) {
        record(prepare(state, () -> false));
    }

    EntityMap restore() {
        return files.repair().restore(newest).state();
    }

    EntityMap restart() {
        files.close();
        start();
        record(newest);
        return restore();
    }

    void workUntil(BooleanSupplier done) throws InterruptedException {
        while (!done.getAsBoolean()) {
            Runnable next = background.poll(30, TimeUnit.SECONDS);
            assertThat(next).as("background work").isNotNull();
            next.run();
        }
    }

    void loseChunk(int number) {
        SnapshotReader.await(store.remove(newest, number));
    }

    Path file() {
        return directory.fileOf(newest);
    }

    List<Path> allFiles() throws IOException {
        try (Stream<Path> all = Files.list(directory.path())) {
            return all.toList();
        }
    }

    @Override
    public void close() {
        files.close();
    }
}
