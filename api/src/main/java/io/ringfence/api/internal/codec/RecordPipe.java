package io.ringfence.api.internal.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Turns an output stream into records that are produced on demand. Jackson cannot pause in the
 * middle of a value, so a separate thread writes, at most half a record ahead. That thread exits
 * after the last record, or when the iterator is garbage collected.
 */
final class RecordPipe implements Iterator<byte[]> {
    static final int RECORD_BYTES = 1024 * 1024;

    /**
     * The thread hands a record over in pieces. An array of a record's size takes two adjacent
     * regions of a small G1 heap, and a nearly full heap cannot find several such pairs.
     */
    private static final int PIECE_BYTES = 64 * 1024;

    private static final int PIECES_AHEAD = 4;

    /** Enough for the 1,000 levels to which Jackson nests values, whatever -Xss says. */
    private static final long STACK_BYTES = 8L * 1024 * 1024;

    private static final long CHECK_INTERVAL_SECONDS = 1;

    /** A piece or a failure. An item with neither marks the end. */
    private record Item(byte[] piece, Throwable failure) {}

    private final BlockingQueue<Item> items = new ArrayBlockingQueue<>(PIECES_AHEAD);

    /** Null once the thread has started. */
    private Consumer<OutputStream> writing;

    private Item next;

    RecordPipe(Consumer<OutputStream> writing) {
        this.writing = writing;
    }

    @Override
    public boolean hasNext() {
        if (writing != null) start();
        if (next == null) next = take();
        if (next.failure() instanceof Error error) throw error;
        if (next.failure() != null) throw (RuntimeException) next.failure();
        return next.piece() != null;
    }

    @Override
    public byte[] next() {
        if (!hasNext()) throw new NoSuchElementException("all records are read");
        List<byte[]> pieces = new ArrayList<>();
        do {
            pieces.add(next.piece());
            next = null;
        } while (pieces.size() < RECORD_BYTES / PIECE_BYTES && hasNext());
        ByteBuffer record = ByteBuffer.allocate(pieces.stream().mapToInt(p -> p.length).sum());
        pieces.forEach(record::put);
        return record.array();
    }

    private void start() {
        Output output = new Output(items, new WeakReference<>(this), writing);
        writing = null;
        Thread thread = new Thread(null, output, "ringfence-snapshot-json", STACK_BYTES, false);
        thread.setDaemon(true);
        thread.start();
    }

    private Item take() {
        try {
            return items.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a snapshot was encoded", e);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private static final class Output extends OutputStream implements Runnable {
        private final BlockingQueue<Item> items;
        private final WeakReference<RecordPipe> reader;
        private final Consumer<OutputStream> writing;
        private final ByteArrayOutputStream piece = new ByteArrayOutputStream();

        Output(
                BlockingQueue<Item> items,
                WeakReference<RecordPipe> reader,
                Consumer<OutputStream> writing) {
            this.items = items;
            this.reader = reader;
            this.writing = writing;
        }

        @Override
        public void run() {
            try {
                writing.accept(this);
                if (piece.size() > 0) handOver(new Item(piece.toByteArray(), null));
                handOver(new Item(null, null));
            } catch (RuntimeException | Error e) {
                handOver(new Item(null, e));
            }
        }

        @Override
        public void write(int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int part = Math.min(length - done, PIECE_BYTES - piece.size());
                piece.write(bytes, offset + done, part);
                done += part;
                if (piece.size() < PIECE_BYTES) continue;
                if (!handOver(new Item(piece.toByteArray(), null))) {
                    throw new IOException("the snapshot was abandoned");
                }
                piece.reset();
            }
        }

        /** False if the reader is gone. There is no timeout, however slow the reader is. */
        private boolean handOver(Item item) {
            while (!reader.refersTo(null)) {
                try {
                    if (items.offer(item, CHECK_INTERVAL_SECONDS, TimeUnit.SECONDS)) return true;
                } catch (InterruptedException e) {
                    // A reader may be waiting, and has to learn that no record follows.
                    items.clear();
                    items.add(new Item(null, new IllegalStateException("interrupted", e)));
                    reader.clear();
                }
            }
            return false;
        }
    }
}
