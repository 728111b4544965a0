package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.DatabaseChunkStore;
import io.ringfence.persistence.internal.snapshot.RecordChunker;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.persistence.internal.snapshot.SnapshotWriter;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** A fixture with chunk stores for r1 in a dedicated database, and test data. */
public final class ChunkFixture {
    static final String GROUP = "g";
    static final ReplicaId R1 = ReplicaId.of("r1");
    public static final EntryId OLD = EntryId.of(3, 100);
    public static final EntryId NEW = EntryId.of(4, 200);
    static final int CHUNK_BYTES = 1000;
    static final Executor HERE = Runnable::run;

    private static final Config SMALL =
            ConfigFactory.parseString(
                            "ringfence.chunk-store { chunk-bytes = 1000, piece-chunks = 4 }")
                    .withFallback(ConfigFactory.load());

    private static final AtomicInteger FOLDERS = new AtomicInteger();

    public final Database database;

    private ChunkFixture(Database database) {
        this.database = database;
    }

    public static ChunkFixture in(SharedServer server) throws Exception {
        Database database = server.fresh();
        Schema.prepare(database);
        return new ChunkFixture(database);
    }

    /** A fixture that stores chunks in files, as an embedded server does. */
    public static ChunkFixture inFiles(SharedServer server) throws Exception {
        Database database = in(server).database;

        return new ChunkFixture(
                new Database(
                        database.jdbcUrl(),
                        database.user(),
                        database.password(),
                        Optional.of(
                                server.files().resolve("chunks_" + FOLDERS.incrementAndGet()))));
    }

    public DatabaseChunkStore open() {
        return open(SMALL);
    }

    public DatabaseChunkStore open(Config config) {
        return DatabaseChunkStore.open(database, Timeouts.GENEROUS.withFallback(config), GROUP, R1);
    }

    /** A store with a short connection timeout. Retries opening, in case the machine is busy. */
    DatabaseChunkStore openWithShortTimeout() throws Exception {
        Config config =
                ConfigFactory.parseString("ringfence.chunk-store.connection-timeout = 500 ms")
                        .withFallback(SMALL);
        List<DatabaseChunkStore> opened = new ArrayList<>();
        Eventually.until(
                "the store is open",
                () -> {
                    try {
                        return opened.add(DatabaseChunkStore.open(database, config, GROUP, R1));
                    } catch (ChunkFailure.Unavailable e) {
                        return false;
                    }
                });
        return opened.get(0);
    }

    /** Records of up to three chunks each, equal for equal seeds. */
    public static List<byte[]> records(int count, int seed) {
        Random random = new Random(seed);
        List<byte[]> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] record = new byte[random.nextInt(3 * CHUNK_BYTES)];
            random.nextBytes(record);
            records.add(record);
        }
        return records;
    }

    /** A state without sessions. */
    static SnapshotRecords of(Iterator<byte[]> state) {
        return new SnapshotRecords(Sessions.NONE, PendingEffects.NONE, state);
    }

    public static ChunkedSnapshot write(ChunkStore store, EntryId id, Iterable<byte[]> records) {
        return done(SnapshotWriter.write(store, id, of(records.iterator()), HERE));
    }

    static List<byte[]> read(ChunkStore store, ChunkedSnapshot snapshot) {
        List<byte[]> records = new ArrayList<>();
        Iterator<byte[]> reader = SnapshotReader.of(store, snapshot);
        while (reader.hasNext()) records.add(reader.next());
        return records;
    }

    /** The chunks of a state, without a store. */
    public static List<Payload> chunks(List<byte[]> records) {
        RecordChunker cutter = new RecordChunker(of(records.iterator()), CHUNK_BYTES);
        List<Payload> chunks = new ArrayList<>();
        for (Payload next = cutter.next(); next.size() > 0; next = cutter.next()) chunks.add(next);
        return chunks;
    }

    /** The snapshot id of a state at an entry. */
    static ChunkedSnapshot named(EntryId id, List<byte[]> records) {
        RecordChunker cutter = new RecordChunker(of(records.iterator()), CHUNK_BYTES);
        while (cutter.next().size() > 0) {}
        return cutter.snapshot(id);
    }

    /** Waits for the result, and throws a failure unwrapped. */
    public static <T> T done(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException failure) throw failure;
            throw e;
        }
    }

    List<String> keys() throws Exception {
        return SharedServer.rows(
                database, "SELECT DISTINCT content_key FROM ringfence_chunk ORDER BY 1");
    }
}
