package io.ringfence.internal.replica.state;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.internal.replica.state.StateStorage.Image;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import java.util.Iterator;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Reads a stored snapshot back, without running out of heap. Blocks, so not for an actor.
 *
 * @param readers each one reads the snapshot from its start
 * @param bytes the size of the snapshot
 * @param room the room that the heap has at the time of the call
 * @param cancelled polled before each record
 */
public record SnapshotVerifier(
        Supplier<SnapshotReader> readers,
        long bytes,
        Supplier<HeapBudget> room,
        BooleanSupplier cancelled) {
    /** What is known of a snapshot that passed. */
    public enum Coverage {
        /** The records decode to the state that was written. */
        WHOLE,
        /** The codec accepts each record. The heap had no room to compare the states. */
        SLICES
    }

    /** The heap has no room for a second state, and the records cannot be decoded in slices. */
    public static final class Unverifiable extends RuntimeException {
        Unverifiable(Throwable cause) {
            super(cause);
        }
    }

    /** Held while a large copy of a state exists, so that groups do not count on the same room. */
    private static final Object LARGE_COPY = new Object();

    /**
     * Returns if the snapshot contains that content. Otherwise it throws what the chunk store or
     * the codec threw, or {@link Unverifiable}.
     */
    <S> Coverage verify(Image<S> content, SnapshotCodec<S> codec) {
        Consumer<Iterator<byte[]>> whole = records -> codec.verify(content.state(), records);
        if (overridesVerify(codec)) {
            read(content, whole);
            return Coverage.WHOLE;
        }
        if (withinRoom(HeapBudget::forCopy, now -> read(content, now.guarding(whole)))) {
            return Coverage.WHOLE;
        }
        read(content, records -> SnapshotSlices.decode(codec, records, room.get()));
        return Coverage.SLICES;
    }

    /**
     * Decodes a snapshot that another replica wrote, if the heap has room for its state beside the
     * present one. Throws what the chunk store or the codec threw.
     *
     * @return false if the heap has no room
     */
    public boolean decodeIfRoom(SnapshotCodec<?> codec) {
        Consumer<Iterator<byte[]>> decoding =
                records -> {
                    codec.decode(records);
                    if (records.hasNext()) {
                        throw new IllegalArgumentException("decode left records unread");
                    }
                };
        return withinRoom(
                UnaryOperator.identity(),
                now -> read(SnapshotReader::sessions, now.guarding(decoding)));
    }

    private static boolean overridesVerify(SnapshotCodec<?> codec) {
        try {
            return !codec.getClass()
                    .getMethod("verify", Object.class, Iterator.class)
                    .getDeclaringClass()
                    .equals(SnapshotCodec.class);
        } catch (NoSuchMethodException e) {
            throw new LinkageError("every snapshot codec has the method verify", e);
        }
    }

    /** False if the copy of the state did not fit. */
    private boolean withinRoom(UnaryOperator<HeapBudget> purpose, Consumer<HeapBudget> copying) {
        if (room.get().isSmall(bytes)) return attempt(purpose, copying);
        synchronized (LARGE_COPY) {
            return attempt(purpose, copying);
        }
    }

    private boolean attempt(UnaryOperator<HeapBudget> purpose, Consumer<HeapBudget> copying) {
        HeapBudget now = purpose.apply(room.get());
        if (!now.fits(bytes)) return false;
        try {
            copying.accept(now);
            return true;
        } catch (HeapBudget.Exhausted e) {
            return false;
        }
    }

    /** Verifies what precedes the state. */
    public static Consumer<SnapshotReader> head(Image<?> content) {
        return reader -> reader.verifyHead(content.sessions(), content.effects());
    }

    private void read(Image<?> content, Consumer<Iterator<byte[]>> state) {
        read(head(content), state);
    }

    private void read(Consumer<SnapshotReader> sessions, Consumer<Iterator<byte[]>> state) {
        SnapshotReader reader = readers.get();
        Iterator<byte[]> records = new Cancellable(reader, cancelled);
        sessions.accept(reader);
        try {
            state.accept(records);
        } catch (Exception e) {
            // The codec may have wrapped a failure of the chunk store.
            reader.throwIfFailed();
            throw e;
        }
        // The reader checks the overall digest when it reaches the last chunk.
        while (records.hasNext()) records.next();
    }

    private record Cancellable(Iterator<byte[]> records, BooleanSupplier cancelled)
            implements Iterator<byte[]> {
        @Override
        public boolean hasNext() {
            return records.hasNext();
        }

        @Override
        public byte[] next() {
            if (cancelled.getAsBoolean()) throw new CancellationException();
            return records.next();
        }
    }
}
