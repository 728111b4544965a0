package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The link from one node to another: all connections that the first opened to the second. */
public final class Link {
    /**
     * What happens to the traffic. TCP hides packet loss, so an application sees only late bytes
     * and broken connections.
     */
    public sealed interface State {
        /** Traffic passes. */
        State HEALTHY = new Healthy();

        /** Traffic is held back silently, as if packets were dropped until the link heals. */
        State BLACK_HOLE = new BlackHole();

        /** Connections break, and new ones are refused. */
        State CUT = new Cut();

        /** How much longer data is held back; {@code HELD} while the state lasts. */
        long holdNanos(Passage passage);

        record Healthy() implements State {
            @Override
            public long holdNanos(Passage passage) {
                return 0;
            }
        }

        record BlackHole() implements State {
            @Override
            public long holdNanos(Passage passage) {
                return HELD;
            }
        }

        record Cut() implements State {
            @Override
            public long holdNanos(Passage passage) {
                return 0;
            }
        }

        /**
         * Data and new connections are delayed, in order. Throughput is not limited.
         *
         * @param jitter the maximum random extra delay
         */
        record Delayed(Duration least, Duration jitter) implements State {
            @Override
            public long holdNanos(Passage passage) {
                long more = (long) (jitter.toNanos() * passage.chance());
                return Math.max(0, least.toNanos() + more - passage.waitedNanos());
            }
        }

        /**
         * All connections are reset repeatedly, as after heavy packet loss. New ones are accepted.
         *
         * @param mean the mean of the exponentially distributed intervals
         * @param seed for the random intervals
         */
        record Resetting(Duration mean, long seed) implements State {
            @Override
            public long holdNanos(Passage passage) {
                return 0;
            }
        }

        /** Alternates between a healthy link and a black hole, starting healthy. */
        record Flapping(Duration healthy, Duration blackHole) implements State {
            @Override
            public long holdNanos(Passage passage) {
                long period = healthy.plus(blackHole).toNanos();
                long into = passage.stateNanos() % period;
                return into < healthy.toNanos() ? 0 : period - into;
            }
        }
    }

    /**
     * Data that waits to pass.
     *
     * @param waitedNanos the time since it was sent
     * @param stateNanos the time since the link entered its state
     * @param chance a random number from 0 to 1, fixed for this data
     */
    record Passage(long waitedNanos, long stateNanos, double chance) {}

    /** Held until the link changes its state. */
    static final long HELD = Long.MAX_VALUE;

    private final Set<Socket> connections = new HashSet<>();
    private State state = State.HEALTHY;
    private long sinceNanos = System.nanoTime();

    public synchronized void set(State now) {
        state = now;
        sinceNanos = System.nanoTime();
        if (now == State.CUT) resetAll();
        if (now instanceof State.Resetting resetting) startResetting(resetting);
        notifyAll();
    }

    private void startResetting(State.Resetting resetting) {
        Thread thread = new Thread(() -> resetWhile(resetting), "resets connections");
        thread.setDaemon(true);
        thread.start();
    }

    private synchronized void resetWhile(State.Resetting resetting) {
        Random random = new Random(resetting.seed());
        long next = System.nanoTime();
        try {
            while (true) {
                double share = -Math.log(1 - random.nextDouble());
                next += (long) (resetting.mean().toNanos() * share);
                // Compares by identity, because an equal state that was set later has its own
                // thread.
                while (state == resetting && System.nanoTime() - next < 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, next - System.nanoTime());
                }
                if (state != resetting) return;
                resetAll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void resetAll() {
        List<Socket> all = new ArrayList<>(connections);
        all.forEach(Link::reset);
    }

    /** Subjects the sockets to the link's faults. Returns false if the link is cut. */
    synchronized boolean join(Socket... sockets) {
        if (state == State.CUT) return false;
        connections.addAll(Set.of(sockets));
        return true;
    }

    synchronized void leave(Socket... sockets) {
        connections.removeAll(Set.of(sockets));
    }

    /**
     * Waits until data sent at that time may pass.
     *
     * @param chance a random number from 0 to 1, fixed for this data
     */
    synchronized void awaitPassage(long sentNanos, double chance) throws InterruptedException {
        while (true) {
            long now = System.nanoTime();
            long hold = state.holdNanos(new Passage(now - sentNanos, now - sinceNanos, chance));
            if (hold == 0) return;
            if (hold == HELD) wait();
            else TimeUnit.NANOSECONDS.timedWait(this, hold);
        }
    }

    /** Closes a connection with a TCP reset. */
    static void reset(Socket socket) {
        try {
            if (isOpen(socket)) socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            // The peer or another thread may have closed it just before, which is fine.
            if (isOpen(socket)) throw new IllegalStateException("cannot end " + socket, e);
        }
    }

    private static boolean isOpen(Socket socket) {
        return socket.isConnected() && !socket.isClosed();
    }
}
