package io.ringfence.multijvm.harness;

import io.ringfence.TcpProxy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The link from one node to another: all connections that the first opened to the second. */
public final class Link implements TcpProxy.Route {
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

    private final Set<TcpProxy.Connection> connections = new HashSet<>();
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
        connections.forEach(TcpProxy.Connection::reset);
    }

    @Override
    public synchronized boolean admit(TcpProxy.Connection connection) {
        connections.removeIf(TcpProxy.Connection::isClosed);
        return state != State.CUT && connections.add(connection);
    }

    @Override
    public synchronized void awaitPassage(long sentNanos) throws InterruptedException {
        double chance = ThreadLocalRandom.current().nextDouble();
        while (true) {
            long now = System.nanoTime();
            long hold = state.holdNanos(new Passage(now - sentNanos, now - sinceNanos, chance));
            if (hold == 0) return;
            if (hold == HELD) wait();
            else TimeUnit.NANOSECONDS.timedWait(this, hold);
        }
    }
}
