package io.ringfence.persistence.internal.snapshot;

import com.typesafe.config.Config;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.Schema;
import io.ringfence.persistence.internal.snapshot.ChunkSql.Key;
import io.ringfence.persistence.internal.snapshot.ChunkSql.Stored;
import io.ringfence.persistence.internal.snapshot.ChunkSql.Summary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** A {@link ChunkStore} in the tables {@code ringfence_chunk} and {@code …_claim}. */
public final class DatabaseChunkStore implements ChunkStore {
    private static final String CLAIMING = "claiming the chunks";

    private final ChunkSql sql;
    private final ChunkSettings settings;
    private final ChunkConnections connections;
    private final ChunkRows rows;
    private final Runnable onClose;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Set<Key> drafts = ConcurrentHashMap.newKeySet();

    /** For each running removal, the entry ids that it must not touch. */
    private final Set<Set<EntryId>> spared = new CopyOnWriteArraySet<>();

    private DatabaseChunkStore(
            ChunkSql sql, ChunkConnections connections, long claim, Runnable onClose) {
        this.sql = sql;
        this.settings = connections.settings();
        this.connections = connections;
        this.rows = new ChunkRows(sql, connections.files(), claim);
        this.onClose = onClose;
    }

    /** Opens and claims the store, for a process that holds the lock on the data directory. */
    public static DatabaseChunkStore open(
            Database database, Config config, String group, ReplicaId replica) {
        String persistenceId = Journal.persistenceId(group, replica);
        return open(database, config, persistenceId, Ownership.BY_DIRECTORY);
    }

    /**
     * Opens the replica's store and claims it durably. On return, all stores opened earlier, in any
     * process, are fenced. Called once per start of the replica, after {@link Schema#prepare}.
     * Blocks for a few seconds at most.
     *
     * @param ownership if it is a session lock, the claim runs in that session, so a process that
     *     lost the lock cannot claim
     * @throws ChunkFailure.Unavailable if the database does not respond, or the lock is lost
     */
    public static DatabaseChunkStore open(
            Database database, Config config, String persistenceId, Ownership ownership) {
        ChunkConnections connections = new ChunkConnections(database, ChunkSettings.of(config));
        try {
            removeOrphanedFiles(connections);
            return open(connections, persistenceId, ownership, connections::close);
        } catch (RuntimeException e) {
            connections.close();
            throw e;
        }
    }

    /**
     * Removes the orphaned files of all replicas. Call it only while no store is open.
     *
     * @throws ChunkFailure.Unavailable if the database does not respond
     */
    static void removeOrphanedFiles(ChunkConnections connections) {
        Set<String> named = connections.runHere("looking for files of chunks", ChunkSql::files);
        connections.files().open(named);
    }

    static DatabaseChunkStore open(
            ChunkConnections connections,
            String persistenceId,
            Ownership ownership,
            Runnable onClose) {
        ChunkSql sql = new ChunkSql(persistenceId, true);
        long claim =
                ChunkConnections.LockSession.of(ownership)
                        .map(lock -> lock.run(CLAIMING, sql::claim))
                        .orElseGet(() -> connections.runHere(CLAIMING, sql::claim));
        return new DatabaseChunkStore(sql, connections, claim, onClose);
    }

    @Override
    public int chunkBytes() {
        return settings.chunkBytes();
    }

    @Override
    public long writtenBytesPerSecond() {
        return connections.writtenBytesPerSecond();
    }

    @Override
    public CompletionStage<Void> write(ChunkedSnapshot snapshot, int number, Payload chunk) {
        checkNumber(snapshot, number);
        if (chunk.size() != snapshot.sizeOf(number)) {
            throw new IllegalArgumentException(
                    "chunk %d of %s has %d bytes, not %d"
                            .formatted(number, snapshot, snapshot.sizeOf(number), chunk.size()));
        }
        return Futures.unwrapped(insert(Key.of(snapshot), number, chunk));
    }

    private static void checkNumber(ChunkedSnapshot snapshot, int number) {
        if (number < 0 || number >= snapshot.chunks()) {
            throw new IllegalArgumentException("no chunk " + number + " is in " + snapshot);
        }
    }

    private CompletableFuture<Void> insert(Key key, int number, Payload chunk) {
        spared.forEach(ids -> ids.add(key.entryId()));
        return connections.run(
                "writing chunk " + number,
                connection -> {
                    rows.put(connection, key, number, chunk);
                    return null;
                });
    }

    @Override
    public CompletionStage<Payload> read(ChunkedSnapshot snapshot, int number) {
        checkNumber(snapshot, number);
        return connections.run(
                "reading chunk " + number,
                connection -> {
                    Optional<Stored> found =
                            sql.read(connection, Key.of(snapshot), number, rows.files());
                    if (found.isEmpty()) throw new ChunkFailure.Missing(snapshot, number);
                    return checked(snapshot, number, found.get());
                });
    }

    /** The chunk's bytes, or {@link ChunkFailure.Corrupt}. */
    static Payload checked(ChunkedSnapshot snapshot, int number, Stored chunk) {
        int size = chunk.bytes().length;
        if (size != snapshot.sizeOf(number)) {
            throw new ChunkFailure.Corrupt(
                    snapshot,
                    number,
                    "it has %d bytes, not %d".formatted(size, snapshot.sizeOf(number)));
        }
        int found = ChunkSql.crc32c(ByteBuffer.wrap(chunk.bytes()));
        if (found != chunk.crc32c()) {
            throw new ChunkFailure.Corrupt(
                    snapshot,
                    number,
                    "its checksum is %08x, but its %d bytes have %08x"
                            .formatted(chunk.crc32c(), size, found));
        }
        return Payload.wrap(chunk.bytes());
    }

    @Override
    public CompletionStage<PresentChunks> present(ChunkedSnapshot snapshot) {
        return connections.run(
                "looking for chunks",
                connection ->
                        new PresentChunks(
                                snapshot,
                                sql.numbers(connection, Key.of(snapshot), 0, snapshot.chunks())));
    }

    @Override
    public CompletionStage<List<Held>> list() {
        return connections.run(
                "listing snapshots",
                connection ->
                        sql.summaries(connection).stream()
                                .filter(
                                        summary ->
                                                !summary.key()
                                                        .contentKey()
                                                        .startsWith(ChunkRows.DRAFT))
                                .map(DatabaseChunkStore::held)
                                .toList());
    }

    private static Held held(Summary summary) {
        return new Held(
                ChunkedSnapshot.of(summary.key().entryId(), summary.key().contentKey()),
                summary.chunks(),
                summary.bytes());
    }

    @Override
    public CompletionStage<Void> remove(ChunkedSnapshot snapshot, int number) {
        checkNumber(snapshot, number);
        return connections.run(
                "removing chunk " + number,
                connection -> {
                    rows.remove(connection, Key.of(snapshot), number);
                    return null;
                });
    }

    @Override
    public CompletionStage<Void> remove(ChunkedSnapshot snapshot) {
        return Futures.unwrapped(removeAll(Key.of(snapshot), 0).thenAccept(gone -> {}));
    }

    /**
     * Removes a few chunks at a time, so that other requests get their turn. Removing is as slow as
     * writing, because PostgreSQL logs the pages that it deletes from.
     */
    private CompletableFuture<Long> removeAll(Key key, long before) {
        return removeSome(key)
                .thenCompose(
                        gone ->
                                gone < settings.batchChunks()
                                        ? CompletableFuture.completedFuture(before + gone)
                                        : afterBatch()
                                                .thenCompose(
                                                        paced -> removeAll(key, before + gone)));
    }

    private CompletableFuture<Void> afterBatch() {
        if (rows.files().folder().isPresent()) return CompletableFuture.completedFuture(null);
        long bytes = (long) settings.batchChunks() * settings.chunkBytes();
        long micros = bytes * 1_000_000 / writtenBytesPerSecond();
        return new CompletableFuture<Void>().completeOnTimeout(null, micros, TimeUnit.MICROSECONDS);
    }

    private CompletableFuture<Integer> removeSome(Key key) {
        return connections.run(
                "removing chunks",
                connection -> rows.removeSome(connection, key, settings.batchChunks()));
    }

    @Override
    public CompletionStage<Long> removeAllBut(Collection<ChunkedSnapshot> kept) {
        Set<Key> staying = kept.stream().map(Key::of).collect(Collectors.toUnmodifiableSet());
        Set<EntryId> ids = ConcurrentHashMap.newKeySet();
        spared.add(ids);
        drafts.forEach(draft -> ids.add(draft.entryId()));
        CompletableFuture<Long> removed =
                connections
                        .run("listing snapshots", sql::summaries)
                        .thenCompose(
                                summaries ->
                                        removeEach(
                                                summaries.stream()
                                                        .map(Summary::key)
                                                        .filter(key -> !staying.contains(key))
                                                        .filter(DatabaseChunkStore::isRemovable)
                                                        .toList(),
                                                ids,
                                                0));
        return Futures.unwrapped(removed.whenComplete((gone, failure) -> spared.remove(ids)));
    }

    private static boolean isRemovable(Key key) {
        return !key.contentKey().startsWith(ChunkRows.DAMAGED);
    }

    private CompletableFuture<Long> removeEach(List<Key> keys, Set<EntryId> ids, long before) {
        if (keys.isEmpty()) return CompletableFuture.completedFuture(before);
        Key first = keys.get(0);
        List<Key> rest = keys.subList(1, keys.size());
        if (ids.contains(first.entryId())) return removeEach(rest, ids, before);
        return removeAll(first, before).thenCompose(gone -> removeEach(rest, ids, gone));
    }

    @Override
    public Draft draft(EntryId entryId) {
        Key key = new Key(entryId, ChunkRows.DRAFT + UUID.randomUUID());
        drafts.add(key);
        connections.writers().incrementAndGet();
        return new DatabaseDraft(key);
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) onClose.run();
    }

    private static void checkComplete(PresentChunks present) {
        if (present.whole()) return;
        throw new ChunkFailure.Missing(present.snapshot(), present.firstMissing());
    }

    private final class DatabaseDraft implements Draft {
        private final Key key;
        private final AtomicBoolean written = new AtomicBoolean();

        DatabaseDraft(Key key) {
            this.key = key;
        }

        @Override
        public CompletionStage<Void> write(int number, Payload chunk) {
            if (number < 0 || chunk.size() < 1 || chunk.size() > chunkBytes()) {
                throw new IllegalArgumentException(
                        "no chunk " + number + " of " + chunk.size() + " bytes");
            }
            return Futures.unwrapped(insert(key, number, chunk));
        }

        @Override
        public CompletionStage<Void> seal(ChunkedSnapshot snapshot) {
            if (!snapshot.entryId().equals(key.entryId())) {
                throw new IllegalArgumentException(
                        snapshot + " is not a snapshot at " + key.entryId());
            }
            return Futures.unwrapped(
                    publish(snapshot, 0)
                            .thenCompose(done -> discard())
                            .thenCompose(done -> present(snapshot))
                            .thenAccept(DatabaseChunkStore::checkComplete));
        }

        private CompletableFuture<Void> publish(ChunkedSnapshot snapshot, int from) {
            if (from >= snapshot.chunks()) return CompletableFuture.completedFuture(null);
            int to = from + settings.batchChunks();
            return connections
                    .run(
                            "naming chunks",
                            connection -> {
                                rows.publish(connection, key, Key.of(snapshot), from, to);
                                return null;
                            })
                    .thenCompose(done -> publish(snapshot, to));
        }

        @Override
        public CompletionStage<Void> discard() {
            if (!written.getAndSet(true)) connections.writers().decrementAndGet();
            return Futures.unwrapped(removeAll(key, 0).thenAccept(gone -> drafts.remove(key)));
        }
    }
}
