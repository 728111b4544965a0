package io.ringfence.benchmarks.load;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** Forwards TCP connections on loopback, and delays their bytes. Runs until the process exits. */
public final class DelayProxy {
    /** Connections from this address are not delayed. */
    public static final String DIRECT_HOST = "127.0.0.2";

    private static final int BUFFER_BYTES = 1 << 16;

    /** An empty chunk marks the end of the connection. */
    private record Chunk(byte[] bytes, long dueNanos) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private volatile long delayNanos;

    /** Sets the delay in each direction. */
    public void delay(Duration oneWay) {
        delayNanos = oneWay.toNanos();
    }

    public void forward(int fromPort, int toPort) throws IOException {
        ServerSocket listener = new ServerSocket(fromPort, 0, InetAddress.getByName(Site.HOST));
        start(
                listener,
                () -> {
                    while (true) connect(listener.accept(), toPort);
                });
    }

    private void connect(Socket from, int toPort) throws IOException {
        boolean delayed = !from.getInetAddress().getHostAddress().equals(DIRECT_HOST);
        try {
            Socket to = new Socket(Site.HOST, toPort);
            pipe(from, to, delayed);
            pipe(to, from, delayed);
        } catch (ConnectException e) {
            from.close(); // The server does not listen yet.
        }
    }

    private void pipe(Socket from, Socket to, boolean delayed) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
        start(
                () -> chunks.add(new Chunk(new byte[0], System.nanoTime())),
                () -> read(from, chunks, delayed));
        start(to, () -> write(chunks, to));
    }

    private void read(Socket from, BlockingQueue<Chunk> chunks, boolean delayed)
            throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        InputStream in = from.getInputStream();
        for (int size = in.read(buffer); size > 0; size = in.read(buffer)) {
            long due = System.nanoTime() + (delayed ? delayNanos : 0);
            chunks.add(new Chunk(Arrays.copyOf(buffer, size), due));
        }
    }

    private static void write(BlockingQueue<Chunk> chunks, Socket to)
            throws IOException, InterruptedException {
        for (Chunk next = chunks.take(); next.bytes().length > 0; next = chunks.take()) {
            while (next.dueNanos() - System.nanoTime() > 0) {
                LockSupport.parkNanos(next.dueNanos() - System.nanoTime());
            }
            to.getOutputStream().write(next.bytes());
        }
    }

    private static void start(Closeable afterwards, Work work) {
        Thread thread =
                new Thread(
                        () -> {
                            try (afterwards) {
                                work.run();
                            } catch (IOException | InterruptedException e) {
                                Measurement.say("a delayed connection was closed: " + e);
                            }
                        },
                        "delay-proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
