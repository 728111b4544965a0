package io.ringfence.persistence;

import com.typesafe.config.Config;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkStores;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.PresentChunks;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * In-memory chunk stores that outlive a node, like its disk. The setting {@code
 * ringfence.chunk-store.disk} selects one by name. Chunks are tiny, unless {@code
 * memory-chunk-bytes} beside it is set.
 */
public final class MemoryChunks implements ChunkStores {
    private static final int CHUNK_BYTES = 32;

    /** Not the common pool, whose only thread a test may be blocking. */
    private static final Executor THREADS = Executors.newCachedThreadPool();

    private static final Map<String, Map<ChunkedSnapshot, SortedMap<Integer, Payload>>> DISKS =
            new ConcurrentHashMap<>();

    /** For each disk, the first group that used it. */
    private static final Map<String, String> FIRST = new ConcurrentHashMap<>();

    /** For each disk, how many of the next chunk reads are corrupted. */
    private static final Map<Map<?, ?>, AtomicInteger> GARBLED =
            Collections.synchronizedMap(new IdentityHashMap<>());

    /** For each disk, how received chunks are handled. */
    private static final Map<String, Reception> RECEPTIONS = new ConcurrentHashMap<>();

    /** For each disk, how often its drafts were removed. */
    private static final Map<String, AtomicInteger> TIDIED = new ConcurrentHashMap<>();

    /** For each disk, the stage that its own snapshots wait for before they complete. */
    private static final Map<String, CompletionStage<Void>> DELAYS = new ConcurrentHashMap<>();

    private final String disk;
    private final int chunkBytes;

    public MemoryChunks(Config config) {
        this.disk = config.getString("ringfence.chunk-store.disk");
        String size = "ringfence.chunk-store.memory-chunk-bytes";
        this.chunkBytes = config.hasPath(size) ? config.getInt(size) : CHUNK_BYTES;
    }

    /** How many snapshots that disk holds a chunk of. */
    public static int snapshots(String disk) {
        return DISKS.getOrDefault(disk, Map.of()).size();
    }

    /**
     * How often a starting replica has removed the drafts of an earlier process from that disk.
     * Until it has, it may remove anything that a test writes there.
     */
    public static int tidied(String disk) {
        return TIDIED.getOrDefault(disk, new AtomicInteger()).get();
    }

    /** The entries and digests of the snapshots on a disk. */
    public static Set<ChunkedSnapshot> contents(String disk) {
        return Set.copyOf(DISKS.getOrDefault(disk, Map.of()).keySet());
    }

    /** Corrupts a byte in the first chunk of a snapshot on a disk. */
    public static void damage(String disk, ChunkedSnapshot snapshot) {
        DISKS.get(disk)
                .computeIfPresent(
                        snapshot,
                        (name, chunks) -> {
                            SortedMap<Integer, Payload> damaged = new TreeMap<>(chunks);
                            damaged.put(0, turned(damaged.get(0)));
                            return damaged;
                        });
    }

    /** Corrupts a byte in the next chunk that is read. The stored chunk stays intact. */
    public static void corruptNextRead(String disk) {
        GARBLED.put(DISKS.get(disk), new AtomicInteger(1));
    }

    /** True once that chunk was read. */
    public static boolean hasGarbled(String disk) {
        return GARBLED.get(DISKS.get(disk)).get() <= 0;
    }

    /** Delays the completion of the disk's future snapshots until the stage completes. */
    public static void delaySnapshots(String disk, CompletionStage<Void> until) {
        DELAYS.put(disk, until);
    }

    /** Writes only that many of the chunks that the disk receives, and blocks the rest. */
    public static Reception receive(String disk, int pieces) {
        Reception reception = new Reception(pieces);
        RECEPTIONS.put(disk, reception);
        return reception;
    }

    /** The snapshot chunks that a disk receives from other replicas. */
    public static final class Reception {
        private final int room;
        private final List<Integer> written = new ArrayList<>();
        private final CompletableFuture<Void> more = new CompletableFuture<>();

        private Reception(int room) {
            this.room = room;
        }

        /** The numbers of the written chunks, in order. */
        public synchronized List<Integer> written() {
            return List.copyOf(written);
        }

        /** True while a chunk is blocked. */
        public boolean isFull() {
            return more.getNumberOfDependents() > 0;
        }

        /** Writes the blocked chunks, and all later ones. */
        public void resume() {
            more.complete(null);
        }

        private synchronized CompletableFuture<Void> turnOf(int number) {
            if (!more.isDone() && written.size() == room) return more.thenRun(() -> add(number));
            add(number);
            return CompletableFuture.completedFuture(null);
        }

        private synchronized void add(int number) {
            written.add(number);
        }
    }

    private static Payload turned(Payload chunk) {
        byte[] bytes = chunk.toByteArray();
        bytes[bytes.length - 1] ^= 1;
        return Payload.wrap(bytes);
    }

    /** Removes the first chunk of a snapshot on a disk. */
    public static void lose(String disk, ChunkedSnapshot snapshot) {
        new Store(disk, DISKS.get(disk), CHUNK_BYTES)
                .remove(snapshot, 0)
                .toCompletableFuture()
                .join();
    }

    /** True if all chunks are present, and match the snapshot's digest. */
    public static boolean isIntact(String disk, ChunkedSnapshot snapshot) {
        try {
            SnapshotReader.verify(new Store(disk, DISKS.get(disk), CHUNK_BYTES), snapshot);
            return true;
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            return false;
        }
    }

    @Override
    public ChunkStore open(String group, ReplicaId replica, Ownership ownership) {
        // Each further group of a node has its own store.
        boolean first = FIRST.computeIfAbsent(disk, name -> group).equals(group);
        return store(first ? disk : disk + "/" + group, chunkBytes);
    }

    /** The chunk store of the first group on a disk. */
    public static ChunkStore store(String disk) {
        return store(disk, CHUNK_BYTES);
    }

    private static ChunkStore store(String disk, int chunkBytes) {
        return new Store(
                disk, DISKS.computeIfAbsent(disk, name -> new ConcurrentHashMap<>()), chunkBytes);
    }

    private record Store(
            String disk, Map<ChunkedSnapshot, SortedMap<Integer, Payload>> held, int chunkBytes)
            implements ChunkStore {
        private static <T> CompletionStage<T> done(Supplier<T> work) {
            return CompletableFuture.supplyAsync(work, THREADS);
        }

        private SortedMap<Integer, Payload> of(ChunkedSnapshot snapshot) {
            return held.getOrDefault(snapshot, new TreeMap<>());
        }

        @Override
        public long writtenBytesPerSecond() {
            return Integer.MAX_VALUE;
        }

        @Override
        public CompletionStage<Void> write(ChunkedSnapshot snapshot, int number, Payload chunk) {
            Reception reception = RECEPTIONS.getOrDefault(disk, new Reception(Integer.MAX_VALUE));
            return reception.turnOf(number).thenAcceptAsync(turn -> put(snapshot, number, chunk));
        }

        private void put(ChunkedSnapshot snapshot, int number, Payload chunk) {
            held.compute(
                    snapshot,
                    (name, chunks) -> {
                        SortedMap<Integer, Payload> more =
                                new TreeMap<>(chunks == null ? new TreeMap<>() : chunks);
                        more.put(number, chunk);
                        return more;
                    });
        }

        @Override
        public CompletionStage<Payload> read(ChunkedSnapshot snapshot, int number) {
            return done(
                    () -> {
                        Payload chunk = of(snapshot).get(number);
                        if (chunk == null) throw new ChunkFailure.Missing(snapshot, number);
                        AtomicInteger garbled = GARBLED.get(held);
                        boolean turns = garbled != null && garbled.getAndDecrement() > 0;
                        return turns ? turned(chunk) : chunk;
                    });
        }

        @Override
        public CompletionStage<PresentChunks> present(ChunkedSnapshot snapshot) {
            return done(
                    () -> {
                        BitSet numbers = new BitSet();
                        of(snapshot).keySet().forEach(numbers::set);
                        return new PresentChunks(snapshot, numbers);
                    });
        }

        @Override
        public CompletionStage<List<Held>> list() {
            return done(
                    () -> {
                        List<Held> all = new ArrayList<>();
                        held.forEach((name, c) -> all.add(new Held(name, c.size(), name.bytes())));
                        return all;
                    });
        }

        @Override
        public CompletionStage<Void> remove(ChunkedSnapshot snapshot, int number) {
            return done(
                    () -> {
                        held.computeIfPresent(
                                snapshot,
                                (name, chunks) -> {
                                    SortedMap<Integer, Payload> fewer = new TreeMap<>(chunks);
                                    fewer.remove(number);
                                    return fewer;
                                });
                        return null;
                    });
        }

        @Override
        public CompletionStage<Void> remove(ChunkedSnapshot snapshot) {
            return done(
                    () -> {
                        held.remove(snapshot);
                        return null;
                    });
        }

        @Override
        public CompletionStage<Long> removeAllBut(Collection<ChunkedSnapshot> kept) {
            return done(
                    () -> {
                        held.keySet().retainAll(kept);
                        TIDIED.computeIfAbsent(disk, name -> new AtomicInteger()).incrementAndGet();
                        return 0L;
                    });
        }

        @Override
        public Draft draft(EntryId entryId) {
            return new MemoryDraft(this, new ConcurrentHashMap<>());
        }

        @Override
        public void close() {
            // The content outlives the node.
        }
    }

    private record MemoryDraft(Store store, Map<Integer, Payload> chunks)
            implements ChunkStore.Draft {
        @Override
        public CompletionStage<Void> write(int number, Payload chunk) {
            chunks.put(number, chunk);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> seal(ChunkedSnapshot snapshot) {
            return DELAYS.getOrDefault(store.disk(), CompletableFuture.completedFuture(null))
                    .thenRun(() -> chunks.forEach((n, chunk) -> store.put(snapshot, n, chunk)));
        }

        @Override
        public CompletionStage<Void> discard() {
            return CompletableFuture.completedFuture(null);
        }
    }
}
