package io.ringfence.internal.replica.core;

import static io.ringfence.persistence.internal.snapshot.Futures.cause;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.memory.Heap;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.state.HeapBudget;
import io.ringfence.internal.replica.state.SnapshotSegments;
import io.ringfence.internal.replica.state.SnapshotVerifier;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.PresentChunks;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.persistence.internal.snapshot.SnapshotWriter;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's access to its chunk store, off the actor's thread. Operations run in the order of the
 * calls, and are retried while the database is unavailable.
 */
final class SnapshotChunks {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotChunks.class);
    private static final long RETRY_MILLIS = 500;

    /** Retries between two warnings about the same operation: one minute. */
    private static final int LOGGED_EVERY = 120;

    private final ReplicaId replica;
    private final Executor executor;
    private final Consumer<Local> toRules;
    private final long fullBytes;
    private final SnapshotRoom room;
    private final Optional<SnapshotSegments> segments;
    private final CompletableFuture<ChunkStore> store;
    private final AtomicBoolean storeClosed = new AtomicBoolean();
    private volatile boolean closed;
    private CompletionStage<?> last;

    /**
     * @param opening opens the store, and may block
     * @param executor with threads that may block
     * @param toRules passes results to the replica's rules; thread-safe
     * @param fullBytes see {@link HeapBudget}
     */
    SnapshotChunks(
            ReplicaId replica,
            Supplier<ChunkStore> opening,
            Executor executor,
            Consumer<Local> toRules,
            long fullBytes,
            SnapshotRoom room,
            Optional<SnapshotSegments> segments) {
        this.segments = segments;
        this.room = room;
        this.fullBytes = fullBytes;
        this.replica = replica;
        this.executor = executor;
        this.toRules = toRules;
        this.store =
                withRetries(
                                "opening its chunk store",
                                () -> CompletableFuture.supplyAsync(opening, executor))
                        .exceptionally(SnapshotChunks::unopened);
        this.last = store;
        // Drafts of earlier processes are of no use.
        report("removing drafts", s -> s.list().thenCompose(held -> keepOnly(s, held)));
    }

    static SnapshotChunks of(
            ActorContext<ReplicaMessage> context,
            GroupContext shared,
            Storage storage,
            SnapshotRoom room) {
        ActorRef<ReplicaMessage> self = context.getSelf();
        SnapshotChunks chunks =
                new SnapshotChunks(
                        shared.replica(),
                        storage.chunks(),
                        shared.storage()
                                .threads()
                                .orElseGet(
                                        () ->
                                                context.getSystem()
                                                        .dispatchers()
                                                        .lookup(DispatcherSelector.blocking())),
                        message -> self.tell(new ReplicaMessage.Tell(message)),
                        NodeHeap.of(context.getSystem()).reading().fullBytes(),
                        room,
                        shared.storage().segments());
        shared.storage()
                .attach(
                        chunks.store::join,
                        !NodeDisk.of(context.getSystem()).hasDatabase(),
                        chunks.toRules);
        // The actor system's threads may stop before the actor gets to close the store.
        context.getSystem().getWhenTerminated().thenRun(chunks::close);
        return chunks;
    }

    SnapshotRoom room() {
        return room;
    }

    /** Wraps the failure, so that it is not mistaken for a damaged snapshot. */
    private static ChunkStore unopened(Throwable failure) {
        Throwable cause = cause(failure);
        throw new IllegalStateException("the chunk store cannot be opened: " + cause, cause);
    }

    private static CompletionStage<Long> keepOnly(ChunkStore s, List<ChunkStore.Held> held) {
        return s.removeAllBut(held.stream().map(ChunkStore.Held::snapshot).toList());
    }

    /**
     * Writes a snapshot once all earlier requests are done, so that an earlier removal cannot
     * delete its chunks. Cancelling the future aborts the write. Other requests do not wait for it.
     */
    CompletableFuture<ChunkedSnapshot> write(EntryId at, Supplier<SnapshotRecords> records) {
        CompletableFuture<ChunkedSnapshot> result = new CompletableFuture<>();
        last.handle((before, failure) -> null)
                .thenCompose(before -> store)
                .thenComposeAsync(s -> written(s, at, records, result), executor)
                .whenComplete(
                        (snapshot, failure) -> {
                            if (failure == null) result.complete(snapshot);
                            else result.completeExceptionally(cause(failure));
                        });
        return result;
    }

    private CompletionStage<ChunkedSnapshot> written(
            ChunkStore s,
            EntryId at,
            Supplier<SnapshotRecords> records,
            CompletableFuture<ChunkedSnapshot> result) {
        CompletableFuture<ChunkedSnapshot> writing =
                SnapshotWriter.write(s, at, records.get(), executor);
        result.whenComplete((snapshot, failure) -> writing.cancel(false));
        return writing;
    }

    /**
     * Reads a snapshot back on a thread that may block, and retries while the database is down.
     * Other requests do not wait. Thread-safe.
     */
    <T> CompletionStage<T> verify(
            ChunkedSnapshot snapshot,
            BooleanSupplier cancelled,
            Function<SnapshotVerifier, T> check) {
        return store.thenCompose(
                s -> {
                    SnapshotVerifier verifier =
                            new SnapshotVerifier(
                                    () -> SnapshotReader.of(s, snapshot),
                                    snapshot.bytes(),
                                    this::heapBudget,
                                    () -> closed || cancelled.getAsBoolean());
                    return withRetries(
                            "reading a snapshot back",
                            () ->
                                    CompletableFuture.supplyAsync(
                                            () -> check.apply(verifier), executor));
                });
    }

    private HeapBudget heapBudget() {
        Heap heap = Heap.ofThisJvm();
        return new HeapBudget(heap.maxBytes(), fullBytes, heap.usedBytes(), false);
    }

    /** Reads a snapshot on a thread that may block. */
    <T> CompletionStage<T> read(Function<ChunkStore, T> reading) {
        return enqueue(
                "reading a snapshot",
                s -> CompletableFuture.supplyAsync(() -> reading.apply(s), executor));
    }

    /** Whether stored chunks are corrupt or missing. No other failure counts as disk damage. */
    static boolean isDamage(Throwable failure) {
        Throwable cause = cause(failure);
        return cause instanceof ChunkFailure.Corrupt || cause instanceof ChunkFailure.Missing;
    }

    void drop(Index upTo, List<SnapshotId> except) {
        report(
                "removing snapshots",
                s ->
                        s.list()
                                .thenCompose(held -> remove(s, held, upTo, except))
                                .thenRun(this::onDropped));
    }

    void drop(SnapshotId id) {
        report("removing a snapshot", s -> s.remove(ChunkNames.of(id)).thenRun(this::onDropped));
    }

    private void onDropped() {
        segments.ifPresent(SnapshotSegments::onDropped);
    }

    private static CompletionStage<Void> remove(
            ChunkStore s, List<ChunkStore.Held> held, Index upTo, List<SnapshotId> except) {
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        for (ChunkStore.Held each : held) {
            if (each.snapshot().isSegment()) continue;
            SnapshotId id = ChunkNames.id(each.snapshot());
            if (id.index().isAfter(upTo) || except.contains(id)) continue;
            done = done.thenCompose(before -> s.remove(each.snapshot()));
        }
        return done;
    }

    void find(Snapshot snapshot) {
        then(
                "looking for chunks",
                s ->
                        s.present(ChunkNames.of(snapshot.id()))
                                .thenApplyAsync(present -> found(snapshot, present), executor),
                Function.identity());
    }

    /** Blocks. */
    private Local found(Snapshot snapshot, PresentChunks present) {
        if (!snapshot.segmented()) {
            return new Local.ChunksFound(snapshot.id(), present.firstMissing());
        }
        ChunkedSnapshot head = present.snapshot();
        if (!present.whole()) {
            return new Local.ChunksFound(
                    snapshot.id(), ChunkRanges.first(present.firstMissing()), head.chunks());
        }
        try {
            return new Local.ChunksFound(
                    snapshot.id(), segments.orElseThrow().expect(head), Integer.MAX_VALUE);
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            // The check then reports the flaw, so that the leader names another source.
            return new Local.ChunksFound(snapshot.id(), snapshot.chunks());
        }
    }

    /** Without room on the disk the chunk is dropped. The rules request it again. */
    void store(SnapshotId id, int chunk, Payload bytes) {
        report("storing a chunk", s -> storeIfItFits(s, id, chunk, bytes));
    }

    private CompletionStage<Void> storeIfItFits(
            ChunkStore into, SnapshotId id, int chunk, Payload bytes) {
        ChunkedSnapshot name = ChunkNames.of(id);
        Runnable tell = () -> toRules.accept(new Local.ChunkStored(id, chunk));
        if (chunk >= name.chunks()) {
            return CompletableFuture.runAsync(
                    () -> {
                        if (!room.fits(0, bytes.size())) return;
                        segments.orElseThrow().write(name, chunk, bytes);
                        tell.run();
                    },
                    executor);
        }
        return CompletableFuture.supplyAsync(() -> room.fits(bytes.size(), name.bytes()), executor)
                .thenCompose(
                        fits ->
                                fits
                                        ? into.write(name, chunk, bytes).thenRun(tell)
                                        : CompletableFuture.completedFuture(null));
    }

    /** Checks that the snapshot is complete, and matches the digest in its id. */
    void check(Snapshot snapshot) {
        then(
                "checking a snapshot",
                s -> CompletableFuture.supplyAsync(() -> flaw(s, snapshot), executor),
                flaw -> new Local.SnapshotChecked(snapshot.id(), flaw));
    }

    /**
     * Like {@link #check}, and decodes the state if the heap has room for it.
     *
     * @param undecodable receives the codec's failure, in which case no result is sent to the rules
     */
    void checkAndDecode(
            Snapshot snapshot, SnapshotCodec<?> codec, Consumer<Throwable> undecodable) {
        SnapshotId id = snapshot.id();
        String what = "checking a snapshot";
        report(
                what,
                enqueue(what, s -> CompletableFuture.supplyAsync(() -> flaw(s, snapshot), executor))
                        .thenAccept(
                                flaw -> {
                                    if (flaw.isEmpty()) decode(id, codec, undecodable);
                                    else toRules.accept(new Local.SnapshotChecked(id, flaw));
                                }));
    }

    private void decode(SnapshotId id, SnapshotCodec<?> codec, Consumer<Throwable> undecodable) {
        verify(ChunkNames.of(id), () -> false, verifier -> verifier.decodeIfRoom(codec))
                .whenComplete(
                        (decoded, failure) -> {
                            if (closed) return;
                            if (failure == null || isDamage(failure)) {
                                Optional<String> flaw =
                                        Optional.ofNullable(failure)
                                                .map(e -> cause(e).getMessage());
                                toRules.accept(new Local.SnapshotChecked(id, flaw));
                            } else {
                                undecodable.accept(cause(failure));
                            }
                        });
    }

    private Optional<String> flaw(ChunkStore s, Snapshot snapshot) {
        try {
            ChunkedSnapshot name = ChunkNames.of(snapshot.id());
            SnapshotReader.verify(s, name);
            if (snapshot.segmented()) segments.orElseThrow().verify(name);
            return Optional.empty();
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            return Optional.of(e.getMessage());
        }
    }

    /** The requested chunk, or why it is not available. Other requests do not wait for it. */
    CompletionStage<SnapshotChunkMessage> readChunk(SnapshotChunkMessage.FetchChunk m) {
        return store.thenCompose(s -> read(s, m))
                .handle(
                        (bytes, failure) ->
                                failure == null ? fetched(m, bytes) : refused(m, failure));
    }

    private CompletionStage<Payload> read(ChunkStore s, SnapshotChunkMessage.FetchChunk m) {
        ChunkedSnapshot name = ChunkNames.of(m.snapshot());
        if (m.chunk() < name.chunks() || segments.isEmpty()) return s.read(name, m.chunk());
        boolean forRepair = RemotePeers.isRepair(m, replica);
        return CompletableFuture.supplyAsync(
                () -> segments.get().read(name, m.chunk(), forRepair), executor);
    }

    private SnapshotChunkMessage fetched(SnapshotChunkMessage.FetchChunk m, Payload bytes) {
        return new SnapshotChunkMessage.ChunkFetched(
                replica, m.term(), m.leader(), m.snapshot(), m.chunk(), bytes);
    }

    private SnapshotChunkMessage refused(SnapshotChunkMessage.FetchChunk m, Throwable failure) {
        return new SnapshotChunkMessage.ChunkRefused(
                replica, m.term(), m.leader(), m.snapshot(), m.chunk(), cause(failure).toString());
    }

    /** The replica has stopped, or restarts with other data. Does not block. */
    void stop() {
        closed = true;
        store.thenAcceptAsync(this::closeOnce, executor);
    }

    /** The actor system's threads are gone. Closes the store now, or as soon as it is open. */
    void close() {
        closed = true;
        store.thenAccept(this::closeOnce);
    }

    private void closeOnce(ChunkStore opened) {
        if (!storeClosed.getAndSet(true)) opened.close();
    }

    /** Runs after all earlier requests, and retries while the database is unavailable. */
    private <T> CompletionStage<T> enqueue(
            String what, Function<ChunkStore, CompletionStage<T>> work) {
        CompletionStage<T> done =
                last.handle((before, failure) -> null)
                        .thenCompose(before -> store)
                        .thenCompose(s -> withRetries(what, () -> work.apply(s)));
        last = done;
        return done;
    }

    /** Retries only while the database is unavailable; any other error fails the future. */
    private <T> CompletableFuture<T> withRetries(String what, Supplier<CompletionStage<T>> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(what, work, result, 0);
        return result;
    }

    private <T> void attempt(
            String what,
            Supplier<CompletionStage<T>> work,
            CompletableFuture<T> result,
            int failures) {
        work.get()
                .whenComplete(
                        (value, failure) -> {
                            if (failure == null) {
                                if (failures > 0) LOG.info("{}: {}: done", replica, what);
                                result.complete(value);
                            } else if (closed || !isTransient(failure)) {
                                result.completeExceptionally(cause(failure));
                            } else {
                                warnOfRetry(what, failure, failures);
                                CompletableFuture.delayedExecutor(
                                                RETRY_MILLIS, TimeUnit.MILLISECONDS, executor)
                                        .execute(() -> attempt(what, work, result, failures + 1));
                            }
                        });
    }

    private void warnOfRetry(String what, Throwable failure, int failures) {
        if (failures % LOGGED_EVERY != 0) return;
        LOG.warn(
                "{}: {} waits for the database, and is tried every {} ms; {} s so far: {}",
                replica,
                what,
                RETRY_MILLIS,
                failures * RETRY_MILLIS / 1_000,
                cause(failure).getMessage());
    }

    private static boolean isTransient(Throwable failure) {
        return cause(failure) instanceof ChunkFailure.Unavailable;
    }

    private <T> void then(
            String what,
            Function<ChunkStore, CompletionStage<T>> work,
            Function<T, Local> message) {
        report(what, enqueue(what, work).thenAccept(value -> toRules.accept(message.apply(value))));
    }

    private <T> void report(String what, Function<ChunkStore, CompletionStage<T>> work) {
        report(what, enqueue(what, work));
    }

    private void report(String what, CompletionStage<?> stage) {
        stage.whenComplete(
                (value, failure) -> {
                    if (failure == null || closed) return;
                    LOG.warn("{}: {}: {}", replica, what, cause(failure).getMessage());
                });
    }
}
