package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;

/** One direction of a connection: copies bytes from one socket to the other, as the link allows. */
final class Pipe {
    private static final int BYTES = 64 * 1024;

    /** Far more than is sent during any test's delay. */
    private static final int BYTES_IN_FLIGHT = 16 << 20;

    /** The sender closed its side. */
    private static final Chunk END = new Chunk(new byte[0], 0, 0);

    /** The connection broke on the sender's side. */
    private static final Chunk BREAK = new Chunk(new byte[0], 0, 0);

    private final Socket from;
    private final Socket to;
    private final Link link;
    private final BlockingQueue<Chunk> inFlight = new LinkedBlockingQueue<>();
    private final Semaphore room = new Semaphore(BYTES_IN_FLIGHT);

    private record Chunk(byte[] bytes, long sentNanos, double chance) {
        @SuppressWarnings("ReferenceEquality") // two marks, compared as such
        boolean isLast() {
            return this == END || this == BREAK;
        }
    }

    Pipe(Socket from, Socket to, Link link) {
        this.from = from;
        this.to = to;
        this.link = link;
    }

    /** Runs until either side closes the connection. */
    void run() throws IOException, InterruptedException {
        Thread writer = new Thread(this::writeAll, "writes to " + to);
        writer.setDaemon(true);
        writer.start();
        Chunk last = BREAK;
        try {
            InputStream in = from.getInputStream();
            byte[] bytes = new byte[BYTES];
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                long sent = System.nanoTime();
                room.acquire(count);
                double chance = ThreadLocalRandom.current().nextDouble();
                inFlight.put(new Chunk(Arrays.copyOf(bytes, count), sent, chance));
            }
            last = END;
        } finally {
            inFlight.put(last);
            writer.join();
        }
    }

    @SuppressWarnings("ReferenceEquality") // as above
    private void writeAll() {
        try {
            OutputStream out = to.getOutputStream();
            Chunk chunk = inFlight.take();
            for (; !chunk.isLast(); chunk = inFlight.take()) {
                link.awaitPassage(chunk.sentNanos(), chunk.chance());
                out.write(chunk.bytes());
                room.release(chunk.bytes().length);
            }
            // A graceful close instead of a reset would be a different fault.
            if (chunk == BREAK) Link.reset(to);
            else to.shutdownOutput();
        } catch (IOException e) {
            Link.reset(from);
            drain();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Empties the queue, so that no thread blocks on it forever. */
    private void drain() {
        room.release(BYTES_IN_FLIGHT);
        try {
            while (!inFlight.take().isLast()) {}
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
