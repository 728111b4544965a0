package io.ringfence.persistence.internal.snapshot;

import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.persistence.internal.codec.SessionCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.session.Sessions;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Reads the records of a snapshot chunk by chunk. Each chunk is verified before its records are
 * returned, and the digest before those of the last chunk. So records may be processed as they
 * arrive, but can be trusted only after {@link #hasNext()} has returned false.
 *
 * <p>Blocking and not thread-safe, so do not use it on an actor's thread. Buffers one record and at
 * most {@link #AHEAD_MAX} chunks. {@link #hasNext} and {@link #next} throw {@link ChunkFailure},
 * and keep throwing the same failure afterwards.
 */
public final class SnapshotReader implements Iterator<byte[]> {
    static final int AHEAD_MAX = 3;

    private final IntFunction<CompletionStage<Payload>> source;
    private final ChunkedSnapshot snapshot;
    private final MessageDigest digest = RecordStream.sha256();
    private final Deque<CompletionStage<Payload>> ahead = new ArrayDeque<>();
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private ChunkFailure failure;
    private Consumer<ByteBuffer> copy = bytes -> {};
    // Null until the sessions are read.
    private Sessions sessions;
    private PendingEffects effects = PendingEffects.NONE;
    private int requested;
    private int taken;
    private long left;

    private SnapshotReader(IntFunction<CompletionStage<Payload>> source, ChunkedSnapshot snapshot) {
        this.source = source;
        this.snapshot = snapshot;
        this.left = snapshot.bytes();
    }

    /** Reads nothing yet. */
    public static SnapshotReader of(ChunkStore store, ChunkedSnapshot snapshot) {
        return new SnapshotReader(number -> store.read(snapshot, number), snapshot);
    }

    /** Takes the chunks from a function of their number, because opening a store claims it. */
    public static SnapshotReader ofChunks(IntFunction<Payload> chunks, ChunkedSnapshot snapshot) {
        return new SnapshotReader(
                number -> CompletableFuture.completedFuture(chunks.apply(number)), snapshot);
    }

    /**
     * Reads a snapshot, and throws {@link ChunkFailure} unless it is complete and its checksums and
     * digest match. Called for a received snapshot before the event that records it. Blocks.
     */
    public static void verify(ChunkStore store, ChunkedSnapshot snapshot) {
        SnapshotReader reader = of(store, snapshot);
        while (reader.taken < snapshot.chunks()) reader.nextChunk();
    }

    /**
     * Builds a value from all records of a snapshot. If that fails, verifies the bytes again to
     * distinguish disk corruption from a decoding error.
     *
     * @param decoder must consume every record; called on this thread
     * @throws ChunkFailure.Corrupt if the bytes differ from those that were written
     * @throws ChunkFailure.Missing if a chunk is missing
     * @throws ChunkFailure.Unavailable if the database did not respond; the caller can retry
     * @throws ChunkFailure.Unreadable if the bytes are intact, but the function failed, even with
     *     an {@link Error}, or left records unread
     */
    public static <T> T readAll(
            ChunkStore store, ChunkedSnapshot snapshot, Function<SnapshotReader, T> decoder) {
        SnapshotReader reader = of(store, snapshot);
        try {
            T value = decoder.apply(reader);
            // The reader checks the digest at the end. Until then its records cannot be trusted.
            if (reader.hasNext()) throw new IllegalArgumentException("records were left over");
            return value;
        } catch (Exception | Error e) {
            if (reader.failure instanceof ChunkFailure.Unavailable unavailable) throw unavailable;
            verify(store, snapshot);
            throw new ChunkFailure.Unreadable(snapshot, e);
        }
    }

    /** The sessions at the snapshot's entry. The iterator then returns the state's records. */
    public Sessions sessions() {
        if (failure != null) throw failure;
        if (sessions == null) {
            int version = readHeader();
            // Not null, so that hasNext() does not recurse while the sessions are decoded.
            sessions = Sessions.NONE;
            if (version >= 2) sessions = SessionCodec.decode(this);
            if (version >= 3) effects = EffectsCodec.decode(this);
        }
        return sessions;
    }

    /** The timers and the outboxes at the snapshot's entry. */
    public PendingEffects effects() {
        sessions();
        return effects;
    }

    /**
     * Reads the sessions, the timers and the outboxes one record at a time, in place of {@link
     * #sessions()}.
     *
     * @throws IllegalArgumentException unless they are those that were written
     */
    public void verifyHead(Sessions written, PendingEffects pending) {
        int version = readHeader();
        sessions = written;
        effects = pending;
        if (version >= 2) SessionCodec.verify(written, this);
        else if (!written.isEmpty()) throw new IllegalArgumentException("the sessions are missing");
        if (version >= 3) EffectsCodec.verify(pending, this);
        else if (!pending.isEmpty()) {
            throw new IllegalArgumentException("the timers and the outboxes are missing");
        }
    }

    public ChunkedSnapshot snapshot() {
        return snapshot;
    }

    /** Passes each further chunk to the consumer too, before its records are returned. */
    public void copyTo(Consumer<ByteBuffer> chunks) {
        copy = chunks;
    }

    /** The offset in the snapshot's bytes at which the last record has ended. */
    public long position() {
        return snapshot.bytes() - left;
    }

    /** Throws the failure of the chunk store again, if there was one. */
    public void throwIfFailed() {
        if (failure != null) throw failure;
    }

    @Override
    public boolean hasNext() {
        sessions();
        return left > 0;
    }

    @Override
    public byte[] next() {
        if (!hasNext()) throw new NoSuchElementException("all of " + snapshot + " is read");
        return take(takeLength());
    }

    private int takeLength() {
        if (chunk.remaining() < RecordStream.LENGTH_BYTES) {
            return ByteBuffer.wrap(take(RecordStream.LENGTH_BYTES)).getInt();
        }
        left -= RecordStream.LENGTH_BYTES;
        return chunk.getInt();
    }

    /** Returns the version of the snapshot. */
    private int readHeader() {
        return RecordStream.readVersion(
                this::take, why -> failure = new ChunkFailure.Corrupt(snapshot, why));
    }

    /** Reads the next bytes. The size is untrusted, so it is checked before allocating. */
    private byte[] take(int size) {
        if (size < 0 || size > left) {
            throw new ChunkFailure.Corrupt(
                    snapshot, "%d bytes are to follow, and %d are left".formatted(size, left));
        }
        byte[] bytes = new byte[size];
        int filled = 0;
        while (filled < size) {
            if (!chunk.hasRemaining()) chunk = nextChunk();
            int part = Math.min(size - filled, chunk.remaining());
            chunk.get(bytes, filled, part);
            filled += part;
        }
        left -= size;
        return bytes;
    }

    private ByteBuffer nextChunk() {
        if (failure != null) throw failure;
        try {
            return checkedChunk();
        } catch (ChunkFailure e) {
            failure = e;
            throw e;
        }
    }

    private ByteBuffer checkedChunk() {
        while (requested < snapshot.chunks() && ahead.size() < AHEAD_MAX) {
            ahead.add(source.apply(requested++));
        }
        ByteBuffer bytes = await(ahead.remove()).buffer();
        digest.update(bytes.duplicate());
        taken++;
        if (taken == snapshot.chunks()) checkComplete();
        copy.accept(bytes.duplicate());
        return bytes;
    }

    private void checkComplete() {
        String found = HexFormat.of().formatHex(digest.digest());
        if (!found.equals(snapshot.digest())) {
            throw new ChunkFailure.Corrupt(snapshot, "the digest of all its chunks is " + found);
        }
    }

    /** Waits for an operation of a chunk store, and throws its {@link ChunkFailure}. */
    public static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (Futures.cause(e) instanceof ChunkFailure failure) throw failure;
            throw e;
        }
    }
}
