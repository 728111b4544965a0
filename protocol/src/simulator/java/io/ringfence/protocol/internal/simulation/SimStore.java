package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The chunk store of a simulated disk, with its process's queue of background jobs. Jobs run in
 * order, one step at a time, interleaved with messages.
 */
final class SimStore {
    static final int BYTES = 32;

    /** Of a snapshot without segments, and of a head. */
    static final int CHUNKS = 3;

    /** Ends the content of a head. */
    private static final String HEAD = "+";

    /** An operation on the store, or a notification that follows the earlier jobs. */
    sealed interface Job {
        default String line() {
            return getClass().getSimpleName();
        }
    }

    /** A copy of the disk's contents. */
    record Content(
            SortedMap<String, SnapshotId> names,
            SortedMap<String, SortedMap<Integer, Payload>> chunks,
            SortedMap<String, SnapshotId> flipped,
            List<String> segments) {
        Content {
            SortedMap<String, SortedMap<Integer, Payload>> copy = new TreeMap<>();
            chunks.forEach((name, all) -> copy.put(name, new TreeMap<>(all)));
            names = new TreeMap<>(names);
            chunks = copy;
            flipped = new TreeMap<>(flipped);
        }
    }

    /** Writes the chunks of a snapshot one by one, then notifies the replica. */
    record Write(Snapshot snapshot, List<Payload> chunks, int next) implements Job {}

    /** Writes a received chunk, then notifies the replica. */
    record Put(SnapshotId snapshot, int chunk, Payload bytes) implements Job {}

    record Find(Snapshot snapshot) implements Job {}

    record Check(Snapshot snapshot) implements Job {}

    record Read(SnapshotChunkMessage.FetchChunk asked) implements Job {}

    record Drop(Index upTo, List<SnapshotId> except) implements Job {}

    record Remove(SnapshotId snapshot) implements Job {}

    record Notify(Local message) implements Job {}

    /** The disk: by snapshot, then by chunk. */
    private final SortedMap<String, SortedMap<Integer, Payload>> chunks = new TreeMap<>();

    private final SortedMap<String, SnapshotId> names = new TreeMap<>();

    /** The snapshots that were corrupted on purpose. */
    private final SortedMap<String, SnapshotId> flipped = new TreeMap<>();

    final SimSegments segments = new SimSegments();

    /** Lost when the process crashes. */
    final Deque<Job> jobs = new ArrayDeque<>();

    /** Serializes the state machine's state into three chunks. */
    static List<Payload> content(boolean segmented, long digest, long chain) {
        String end = segmented ? HEAD : "";
        byte[] bytes = (hex(digest) + hex(chain) + end).getBytes(StandardCharsets.UTF_8);
        int each = bytes.length / CHUNKS;
        List<Payload> chunks = new ArrayList<>();
        for (int i = 0; i < CHUNKS; i++) {
            int length = i == CHUNKS - 1 ? bytes.length - i * each : each;
            chunks.add(Payload.slice(bytes, i * each, length));
        }
        return chunks;
    }

    static String hex(long value) {
        String hex = Long.toHexString(value);
        return "0".repeat(16 - hex.length()) + hex;
    }

    private static String text(Iterable<Payload> chunks) {
        StringBuilder text = new StringBuilder();
        for (Payload each : chunks) text.append(each.utf8());
        return text.toString();
    }

    static Digest digestOf(Iterable<Payload> chunks) {
        long hash = 1469598103934665603L;
        for (byte b : text(chunks).getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ b) * 1099511628211L;
        }
        return new Digest(hex(hash).substring(0, 8));
    }

    /** The hash chain of the applied entries, as a digest. */
    static Digest chain(long chain) {
        return new Digest(hex(chain).substring(8));
    }

    static Snapshot describe(
            LogPosition at, boolean segmented, long digest, long chain, long bytes) {
        List<Payload> content = content(segmented, digest, chain);
        Snapshot head =
                new Snapshot(
                        at,
                        chain(chain),
                        new Digest(hex(digest * 0x9E3779B97F4A7C15L).substring(0, 8)),
                        digestOf(content),
                        content.size(),
                        bytes);
        return segmented ? head.withSegments(SimSegments.CHUNKS, SimSegments.BYTES) : head;
    }

    /**
     * Stores a chunk from another replica. A real store may keep or overwrite an existing chunk.
     * This one keeps the odd ones, so that the rules rely on neither behaviour.
     */
    void receive(SnapshotId id, int chunk, Payload bytes) {
        if (chunk >= CHUNKS) {
            if (isHead(id)) segments.receive(id, chunk - CHUNKS, bytes);
            return;
        }
        boolean kept = chunk % 2 == 1 && get(id, chunk).isPresent();
        if (!kept) put(id, chunk, bytes);
    }

    /** Stores a chunk, and overwrites any existing one. */
    void put(SnapshotId id, int chunk, Payload bytes) {
        names.put(id.toString(), id);
        chunks.computeIfAbsent(id.toString(), name -> new TreeMap<>()).put(chunk, bytes);
    }

    Optional<Payload> get(SnapshotId id, int chunk) {
        if (chunk < CHUNKS) return Optional.ofNullable(of(id).get(chunk));
        return isHead(id) ? segments.get(id, chunk - CHUNKS) : Optional.empty();
    }

    /** Whether all chunks of a head are stored, so that it lists its segments. */
    boolean isHead(SnapshotId id) {
        return of(id).size() == CHUNKS && of(id).get(CHUNKS - 1).utf8().endsWith(HEAD);
    }

    Local.ChunksFound find(Snapshot snapshot) {
        SnapshotId id = snapshot.id();
        if (!snapshot.segmented()) return new Local.ChunksFound(id, stored(id));
        if (!isHead(id) || !digestOf(of(id).values()).equals(snapshot.content())) {
            return new Local.ChunksFound(
                    id, ChunkRanges.first(Math.min(CHUNKS, stored(id))), CHUNKS);
        }
        return new Local.ChunksFound(id, segments.find(id, CHUNKS), Integer.MAX_VALUE);
    }

    void removeUnlisted(boolean hasSnapshot) {
        segments.removeUnlisted(names.values().stream().filter(this::isHead).toList(), hasSnapshot);
    }

    private SortedMap<Integer, Payload> of(SnapshotId id) {
        return chunks.getOrDefault(id.toString(), new TreeMap<>());
    }

    /** The number of chunks stored, from the first one without a gap. */
    private int stored(SnapshotId id) {
        int stored = 0;
        int end = isHead(id) ? CHUNKS + SimSegments.CHUNKS : CHUNKS;
        while (stored < end && get(id, stored).isPresent()) stored++;
        return stored;
    }

    /** Why the stored snapshot is incomplete or corrupt, if it is. */
    Optional<String> flaw(Snapshot snapshot) {
        int stored = stored(snapshot.id());
        if (stored < snapshot.chunks()) return Optional.of("chunk " + stored + " is missing");
        boolean equal = digestOf(of(snapshot.id()).values()).equals(snapshot.content());
        return equal ? Optional.empty() : Optional.of("its digest is another");
    }

    /** The state machine's state and hash chain in a snapshot. */
    long[] restore(SnapshotId id) {
        String text = text(of(id).values());
        return new long[] {
            Long.parseUnsignedLong(text.substring(0, 16), 16),
            Long.parseUnsignedLong(text.substring(16, 32), 16)
        };
    }

    void drop(Index upTo, List<SnapshotId> except) {
        for (SnapshotId id : List.copyOf(names.values())) {
            if (id.index().isAfter(upTo) || except.contains(id)) continue;
            remove(id);
        }
    }

    void remove(SnapshotId id) {
        names.remove(id.toString());
        chunks.remove(id.toString());
    }

    /** Corrupts a byte of a stored chunk. A second call does not undo the first. */
    void flip(SnapshotId id, int chunk) {
        byte[] bytes = of(id).get(chunk).toByteArray();
        bytes[0]++;
        of(id).put(chunk, Payload.wrap(bytes));
        flipped.put(id.toString(), id);
    }

    boolean isFlipped(SnapshotId id) {
        return flipped.containsKey(id.toString());
    }

    /** The journal names the snapshot. If it was corrupt, it was rewritten. */
    void onRecorded(SnapshotId id) {
        segments.onRecorded(id);
        flipped.remove(id.toString());
    }

    /** Cancels the pending snapshots and digests of a state that was discarded. */
    void abandon() {
        jobs.removeIf(j -> j instanceof Write);
        jobs.removeIf(j -> j instanceof Notify s && s.message() instanceof Local.FingerprintTaken);
    }

    Content copy() {
        return new Content(names, chunks, flipped, List.copyOf(segments.whole));
    }

    void become(Content other) {
        wipe();
        Content own = new Content(other.names, other.chunks, other.flipped, other.segments);
        segments.whole.addAll(own.segments);
        names.putAll(own.names);
        chunks.putAll(own.chunks);
        flipped.putAll(own.flipped);
    }

    void wipe() {
        names.clear();
        chunks.clear();
        segments.wipe();
        jobs.clear();
    }

    /** Lists the stored chunks, for script output. */
    String describe() {
        StringBuilder text = new StringBuilder();
        names.forEach(
                (name, id) ->
                        text.append(' ')
                                .append(name)
                                .append(':')
                                .append(
                                        String.join(
                                                ",",
                                                chunks.get(name).keySet().stream()
                                                        .map(c -> Integer.toString(c))
                                                        .toList())));
        return text.length() == 0 ? " nothing" : text.toString();
    }
}
