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

/** The way from one node to another: all connections that the first one opened to the second. */
public final class Link {
    /**
     * What happens to what is sent. TCP hides it that a packet was lost: what a program sees of
     * that are bytes that come late, and connections that end.
     */
    public sealed interface State {
        /** It arrives. */
        State WHOLE = new Whole();

        /** It is held back, and nobody is told: as if packets were dropped, until they are not. */
        State BLACK_HOLE = new BlackHole();

        /** Connections break, and new ones are refused. */
        State CUT = new Cut();

        /** How much longer something is held back; {@code HELD} while the state lasts. */
        long holdNanos(Passage passage);

        /** See {@link #WHOLE}. */
        record Whole() implements State {
            @Override
            public long holdNanos(Passage passage) {
                return 0;
            }
        }

        /** See {@link #BLACK_HOLE}. */
        record BlackHole() implements State {
            @Override
            public long holdNanos(Passage passage) {
                return HELD;
            }
        }

        /** See {@link #CUT}. */
        record Cut() implements State {
            @Override
            public long holdNanos(Passage passage) {
                return 0;
            }
        }

        /**
         * It arrives so much later, in the order in which it was sent; new connections as well. As
         * much as ever passes in a time.
         *
         * @param jitter at most so much more, by chance
         */
        record Delayed(Duration least, Duration jitter) implements State {
            @Override
            public long holdNanos(Passage passage) {
                long more = (long) (jitter.toNanos() * passage.chance());
                return Math.max(0, least.toNanos() + more - passage.waitedNanos());
            }
        }

        /**
         * All connections break at once, again and again, and new ones are taken: what becomes of a
         * connection that lost too much.
         *
         * @param mean of the times between, which are as long as those of independent accidents
         * @param seed out of which they come
         */
        record Resetting(Duration mean, long seed) implements State {
            @Override
            public long holdNanos(Passage passage) {
                return 0;
            }
        }

        /** A whole link and a black hole by turns, whole first. */
        record Flapping(Duration whole, Duration blackHole) implements State {
            @Override
            public long holdNanos(Passage passage) {
                long period = whole.plus(blackHole).toNanos();
                long into = passage.stateNanos() % period;
                return into < whole.toNanos() ? 0 : period - into;
            }
        }
    }

    /**
     * Of something that wants to pass.
     *
     * @param waitedNanos since it was sent
     * @param stateNanos since the link is in its state
     * @param chance its own: from 0 to 1
     */
    record Passage(long waitedNanos, long stateNanos, double chance) {}

    /** Until the link is in another state. */
    static final long HELD = Long.MAX_VALUE;

    private final Set<Socket> connections = new HashSet<>();
    private State state = State.WHOLE;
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
                // The very state that was set: an equal one that came later has its own thread.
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

    /** Takes part in the link's fate from now on; false when it is cut. */
    synchronized boolean join(Socket... sockets) {
        if (state == State.CUT) return false;
        connections.addAll(Set.of(sockets));
        return true;
    }

    synchronized void leave(Socket... sockets) {
        connections.removeAll(Set.of(sockets));
    }

    /**
     * Waits until what was sent then may pass.
     *
     * @param chance its own: from 0 to 1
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

    /** Ends a connection as a machine does that knows nothing of it. */
    static void reset(Socket socket) {
        try {
            if (isOpen(socket)) socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            // It ended just before, on the other side or in another thread: it was to end.
            if (isOpen(socket)) throw new IllegalStateException("cannot end " + socket, e);
        }
    }

    private static boolean isOpen(Socket socket) {
        return socket.isConnected() && !socket.isClosed();
    }
}
