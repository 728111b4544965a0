package io.ringfence.persistence.snapshot;

import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Writes a state, record by record, into the chunks of a snapshot. Holds a record, a chunk that is
 * being filled and at most {@link #IN_FLIGHT_MAX} that are being written; no thread waits. Keeps
 * below the speed that the store sets, so that the disk has time for the journal.
 */
public final class SnapshotWriter {
    /** While one chunk is written the next can be made; more would not be faster. */
    public static final int IN_FLIGHT_MAX = 2;

    private final ChunkStore store;
    private final ChunkStore.Draft draft;
    private final EntryId entryId;
    private final RecordCutter cutter;
    private final Executor executor;
    private final CompletableFuture<ChunkedSnapshot> result = new CompletableFuture<>();
    private final Deque<CompletionStage<Void>> flights = new ArrayDeque<>();

    /** When the next chunk may be written. */
    private long dueNanos = System.nanoTime();

    private int next;

    private SnapshotWriter(
            ChunkStore store, EntryId entryId, SnapshotRecords records, Executor executor) {
        this.store = store;
        this.draft = store.draft(entryId);
        this.entryId = entryId;
        this.cutter = new RecordCutter(records, store.chunkBytes());
        this.executor = executor;
    }

    /**
     * Writes the state's records after all entries up to {@code entryId}. When the future
     * completes, the snapshot is complete and durable under the name that it returns. It fails with
     * a {@link ChunkFailure}, or with the exception of {@code records}; then everything is removed,
     * or stays as a draft. Cancelling the future does the same after the current chunk.
     *
     * @param records read on the executor's threads, about a chunk's worth at a time. It can encode
     *     each record on demand, so that the state is never in memory twice. Equal states must give
     *     equal records in the same order, on every replica
     * @param executor for encoding and digests. Not one that actors need
     */
    public static CompletableFuture<ChunkedSnapshot> write(
            ChunkStore store, EntryId entryId, SnapshotRecords records, Executor executor) {
        SnapshotWriter writer = new SnapshotWriter(store, entryId, records, executor);
        executor.execute(writer::step);
        return writer.result;
    }

    /** Makes chunks while few enough are in flight, and continues when the oldest is stored. */
    private void step() {
        try {
            while (flights.size() < IN_FLIGHT_MAX && !result.isDone()) {
                Payload chunk = cutter.next();
                if (chunk.size() == 0) {
                    land();
                    return;
                }
                flights.add(draft.write(next++, chunk));
                dueNanos += store.chunkBytes() * 1_000_000_000L / store.writtenBytesPerSecond();
            }
        } catch (Exception | Error e) {
            // A codec in Kotlin or Scala may throw a checked exception.
            fail(e);
            return;
        }
        afterTheOldest(this::step);
    }

    private void land() {
        if (flights.isEmpty()) seal();
        else afterTheOldest(this::land);
    }

    private void afterTheOldest(Runnable then) {
        if (result.isDone()) {
            draftEnds();
            return;
        }
        flights.remove()
                .handleAsync((done, failure) -> goOn(then, failure), paced())
                .exceptionally(refused -> stop(refused));
    }

    /** The executor, from when the next chunk is due. */
    private Executor paced() {
        long early = dueNanos - System.nanoTime();
        if (early <= 0) return executor;
        return CompletableFuture.delayedExecutor(early, TimeUnit.NANOSECONDS, executor);
    }

    private Void goOn(Runnable then, Throwable failure) {
        if (failure == null) then.run();
        else fail(failure);
        return null;
    }

    /** The executor takes nothing any more. */
    private Void stop(Throwable refused) {
        fail(Futures.cause(refused));
        return null;
    }

    private void seal() {
        ChunkedSnapshot snapshot = cutter.described(entryId);
        draft.seal(snapshot)
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) result.complete(snapshot);
                            else fail(failure);
                        });
    }

    private void fail(Throwable failure) {
        draftEnds().whenComplete((done, also) -> result.completeExceptionally(failure));
    }

    /** Removes what was written, once nothing is in flight that would be written after. */
    private CompletionStage<Void> draftEnds() {
        CompletableFuture<?>[] open =
                flights.stream()
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(open)
                .handle((done, failure) -> null)
                .thenCompose(done -> draft.discard());
    }
}
