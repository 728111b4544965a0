package io.ringfence.persistence.snapshot;

import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.persistence.codec.SessionCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.session.Sessions;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The records of a snapshot, read chunk by chunk. Every chunk is checked before anything in it is
 * given, and the whole before anything of its last chunk is; so what was given may be used up to
 * there, but is to be believed only when {@link #hasNext()} has said that there is no more.
 *
 * <p>For one thread, which waits for the database: not an actor's. Holds a record, and at most
 * {@link #AHEAD_MAX} chunks. {@link #hasNext} and {@link #next} throw {@link ChunkFailure}, and the
 * same one from then on.
 */
public final class SnapshotReader implements Iterator<byte[]> {
    static final int AHEAD_MAX = 3;

    private final ChunkStore store;
    private final ChunkedSnapshot snapshot;
    private final MessageDigest digest = RecordStream.sha256();
    private final Deque<CompletionStage<Payload>> ahead = new ArrayDeque<>();
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private ChunkFailure failure;
    // Null until they were read.
    private Sessions sessions;
    private PendingEffects effects = PendingEffects.NONE;
    private int asked;
    private int taken;
    private long left;

    private SnapshotReader(ChunkStore store, ChunkedSnapshot snapshot) {
        this.store = store;
        this.snapshot = snapshot;
        this.left = snapshot.bytes();
    }

    /** Reads nothing yet. */
    public static SnapshotReader of(ChunkStore store, ChunkedSnapshot snapshot) {
        return new SnapshotReader(store, snapshot);
    }

    /**
     * Reads all of a snapshot and gives nothing: returns when every chunk is there and as it was
     * written, and the whole is what its name says. Called for a snapshot that was received, before
     * the event that names it, on a thread that may wait.
     *
     * @throws ChunkFailure with what is wrong
     */
    public static void verify(ChunkStore store, ChunkedSnapshot snapshot) {
        SnapshotReader reader = new SnapshotReader(store, snapshot);
        while (reader.taken < snapshot.chunks()) reader.nextChunk();
    }

    /**
     * Builds something from all records of a snapshot. When that fails, the bytes are checked
     * again, to find out whether the disk is to blame.
     *
     * @param making takes every record, and is called on this thread
     * @throws ChunkFailure.Corrupt when the bytes are not those that were written
     * @throws ChunkFailure.Missing when some are missing
     * @throws ChunkFailure.Unavailable when the database did not answer. Try again
     * @throws ChunkFailure.Unreadable when all bytes are right and {@code making} failed, even with
     *     an {@link Error}, or left records over
     */
    public static <T> T whole(
            ChunkStore store, ChunkedSnapshot snapshot, Function<SnapshotReader, T> making) {
        SnapshotReader reader = new SnapshotReader(store, snapshot);
        try {
            T made = making.apply(reader);
            // The reader checks the digest at the end. Until then its records cannot be trusted.
            if (reader.hasNext()) throw new IllegalArgumentException("records were left over");
            return made;
        } catch (Exception | Error e) {
            if (reader.failure instanceof ChunkFailure.Unavailable away) throw away;
            verify(store, snapshot);
            throw new ChunkFailure.Unreadable(snapshot, e);
        }
    }

    /** The sessions at the snapshot's entry; what follows are the records of the state. */
    public Sessions sessions() {
        if (failure != null) throw failure;
        if (sessions == null) {
            int version = readWord();
            // While they are read they are records like any.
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
        int version = readWord();
        sessions = written;
        effects = pending;
        if (version >= 2) SessionCodec.verify(written, this);
        else if (!written.isEmpty()) throw new IllegalArgumentException("the sessions are missing");
        if (version >= 3) EffectsCodec.verify(pending, this);
        else if (!pending.isEmpty()) {
            throw new IllegalArgumentException("the timers and the outboxes are missing");
        }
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
    private int readWord() {
        byte[] plain = RecordStream.bytes(RecordStream.WORD);
        byte[] found = take(plain.length);
        if (Arrays.equals(RecordStream.bytes(RecordStream.WORD_WITH_SESSIONS), found)) return 2;
        if (Arrays.equals(RecordStream.bytes(RecordStream.WORD_WITH_EFFECTS), found)) return 3;
        if (Arrays.equals(plain, found)) return 1;
        failure =
                new ChunkFailure.Corrupt(
                        snapshot, "it does not start with a snapshot header of version 1 to 3");
        throw failure;
    }

    /**
     * The next bytes. What they say of themselves is not believed: no more is made than is left.
     */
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
        while (asked < snapshot.chunks() && ahead.size() < AHEAD_MAX) {
            ahead.add(store.read(snapshot, asked++));
        }
        ByteBuffer bytes = await(ahead.remove()).buffer();
        digest.update(bytes.duplicate());
        taken++;
        if (taken == snapshot.chunks()) checkComplete();
        return bytes;
    }

    private void checkComplete() {
        String found = HexFormat.of().formatHex(digest.digest());
        if (!found.equals(snapshot.digest())) {
            throw new ChunkFailure.Corrupt(snapshot, "the digest of all its chunks is " + found);
        }
    }

    private static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (Futures.cause(e) instanceof ChunkFailure failure) throw failure;
            throw e;
        }
    }
}
