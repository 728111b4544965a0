package io.ringfence.persistence.internal.snapshot;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Streams a state's records into the chunks of a snapshot, without blocking. Buffers one record,
 * one partial chunk, and at most {@link #IN_FLIGHT_MAX} chunks in flight. Obeys the store's rate
 * limit, which leaves disk bandwidth for the journal.
 */
public final class SnapshotWriter {
    /** One chunk is encoded while the previous one is written; more would not be faster. */
    public static final int IN_FLIGHT_MAX = 2;

    private final ChunkStore store;
    private final ChunkStore.Draft draft;
    private final EntryId entryId;
    private final Executor executor;
    private final CompletableFuture<ChunkedSnapshot> result = new CompletableFuture<>();
    private final Deque<CompletionStage<Void>> inFlight = new ArrayDeque<>();

    /** Null after a cancellation, so that chunks in flight do not keep an old state in the heap. */
    private volatile RecordChunker chunker;

    /** When the next chunk may be written. */
    private long dueNanos = System.nanoTime();

    private int next;

    private SnapshotWriter(
            ChunkStore store, EntryId entryId, SnapshotRecords records, Executor executor) {
        this.store = store;
        this.draft = store.draft(entryId);
        this.entryId = entryId;
        this.chunker = new RecordChunker(records, store.chunkBytes());
        this.executor = executor;
    }

    /**
     * Writes a snapshot of the state at {@code entryId}. When the future completes, the snapshot is
     * complete and durable under the returned id. The future fails with a {@link ChunkFailure}, or
     * with the exception of {@code records}; then everything is removed, or stays as a draft.
     * Cancelling the future does the same after the current chunk.
     *
     * @param records read on the executor's threads, about a chunk's worth at a time. It can encode
     *     each record on demand, so that the state is never in memory twice. Equal states must give
     *     equal records in the same order, on every replica
     * @param executor for encoding and digests; must not be one that actors depend on
     */
    public static CompletableFuture<ChunkedSnapshot> write(
            ChunkStore store, EntryId entryId, SnapshotRecords records, Executor executor) {
        SnapshotWriter writer = new SnapshotWriter(store, entryId, records, executor);
        writer.result.whenComplete((snapshot, failure) -> writer.chunker = null);
        executor.execute(writer::step);
        return writer.result;
    }

    /** Writes chunks up to the in-flight limit, and continues when the oldest is stored. */
    private void step() {
        try {
            RecordChunker source = chunker;
            while (inFlight.size() < IN_FLIGHT_MAX && !result.isDone()) {
                Payload chunk = source.next();
                if (chunk.size() == 0) {
                    drainAndSeal(source.snapshot(entryId));
                    return;
                }
                inFlight.add(draft.write(next++, chunk));
                dueNanos += store.chunkBytes() * 1_000_000_000L / store.writtenBytesPerSecond();
            }
        } catch (Exception | Error e) {
            // A codec in Kotlin or Scala may throw a checked exception.
            fail(e);
            return;
        }
        afterTheOldest(this::step);
    }

    private void drainAndSeal(ChunkedSnapshot snapshot) {
        if (inFlight.isEmpty()) seal(snapshot);
        else afterTheOldest(() -> drainAndSeal(snapshot));
    }

    private void afterTheOldest(Runnable then) {
        if (result.isDone()) {
            discardDraft();
            return;
        }
        inFlight.remove()
                .handleAsync((done, failure) -> resume(then, failure), paced())
                .exceptionally(rejection -> stop(rejection));
    }

    /** The executor, delayed until the next chunk is due. */
    private Executor paced() {
        long early = dueNanos - System.nanoTime();
        if (early <= 0) return executor;
        return CompletableFuture.delayedExecutor(early, TimeUnit.NANOSECONDS, executor);
    }

    private Void resume(Runnable then, Throwable failure) {
        if (failure == null) then.run();
        else fail(failure);
        return null;
    }

    /** Handles the executor's rejection of a task. */
    private Void stop(Throwable rejection) {
        fail(Futures.cause(rejection));
        return null;
    }

    private void seal(ChunkedSnapshot snapshot) {
        draft.seal(snapshot)
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) result.complete(snapshot);
                            else fail(failure);
                        });
    }

    private void fail(Throwable failure) {
        discardDraft().whenComplete((done, also) -> result.completeExceptionally(failure));
    }

    /** Discards the draft after the in-flight writes, so that no chunk is left behind. */
    private CompletionStage<Void> discardDraft() {
        CompletableFuture<?>[] open =
                inFlight.stream()
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(open)
                .handle((done, failure) -> null)
                .thenCompose(done -> draft.discard());
    }
}
