package io.ringfence.internal.replica.entity.store;

import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.PresentChunks;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A chunk store that survives a kill: each chunk is a file, which appears atomically. */
record FileChunks(Path directory) implements ChunkStore {
    private static <T> CompletionStage<T> done(Callable<T> work) {
        try {
            return CompletableFuture.completedFuture(work.call());
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The name of a chunk's file is this, a hyphen and the chunk's number. */
    static String nameOf(ChunkedSnapshot snapshot) {
        return snapshot.entryId().index().value() + "-" + snapshot.contentKey();
    }

    static ChunkedSnapshot named(String name) {
        String[] parts = name.split("-", -1);
        long index = Long.parseLong(parts[0]);
        return ChunkedSnapshot.of(index == 0 ? EntryId.ZERO : EntryId.of(1, index), parts[1]);
    }

    static void replace(Path file, byte[] bytes) throws IOException {
        Files.move(
                Files.write(file.resolveSibling("draft"), bytes),
                file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    private Path fileOf(ChunkedSnapshot snapshot, int number) {
        return directory.resolve(nameOf(snapshot) + "-" + number);
    }

    @Override
    public int chunkBytes() {
        return 8_000;
    }

    @Override
    public long writtenBytesPerSecond() {
        return Integer.MAX_VALUE;
    }

    @Override
    public CompletionStage<Void> write(ChunkedSnapshot snapshot, int number, Payload chunk) {
        return done(
                () -> {
                    replace(fileOf(snapshot, number), chunk.toByteArray());
                    return null;
                });
    }

    @Override
    public CompletionStage<Payload> read(ChunkedSnapshot snapshot, int number) {
        return done(
                () -> {
                    if (Files.notExists(fileOf(snapshot, number))) {
                        throw new ChunkFailure.Missing(snapshot, number);
                    }
                    return Payload.wrap(Files.readAllBytes(fileOf(snapshot, number)));
                });
    }

    @Override
    public CompletionStage<List<Held>> list() {
        Map<ChunkedSnapshot, Integer> counts = new LinkedHashMap<>();
        for (String name : new TreeSet<>(List.of(directory.toFile().list()))) {
            if (name.contains("-")) counts.merge(named(name), 1, Integer::sum);
        }
        return done(
                () ->
                        counts.keySet().stream()
                                .map(each -> new Held(each, counts.get(each), each.bytes()))
                                .toList());
    }

    @Override
    public CompletionStage<Void> remove(ChunkedSnapshot snapshot, int number) {
        return done(() -> Files.deleteIfExists(fileOf(snapshot, number))).thenRun(() -> {});
    }

    @Override
    public CompletionStage<Void> remove(ChunkedSnapshot snapshot) {
        for (int n = 0; n < snapshot.chunks(); n++) SnapshotReader.await(remove(snapshot, n));
        return done(() -> null);
    }

    @Override
    public Draft draft(EntryId entryId) {
        Map<Integer, Payload> chunks = new TreeMap<>();
        return new Draft() {
            @Override
            public CompletionStage<Void> write(int number, Payload chunk) {
                chunks.put(number, chunk);
                return done(() -> null);
            }

            @Override
            public CompletionStage<Void> seal(ChunkedSnapshot snapshot) {
                chunks.forEach(
                        (n, chunk) ->
                                SnapshotReader.await(FileChunks.this.write(snapshot, n, chunk)));
                return done(() -> null);
            }

            @Override
            public CompletionStage<Void> discard() {
                return done(() -> null);
            }
        };
    }

    @Override
    public CompletionStage<PresentChunks> present(ChunkedSnapshot snapshot) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Long> removeAllBut(Collection<ChunkedSnapshot> kept) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        // The files stay.
    }
}
