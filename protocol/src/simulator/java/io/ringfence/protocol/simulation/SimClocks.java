package io.ringfence.protocol.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The clocks of a run with lease reads. Real time is shared by all nodes, but their clocks drift,
 * wall clocks are stepped, and a machine may be suspended without its monotonic clock noticing.
 */
final class SimClocks {
    /** Keeps the drift between two clocks below the 10% that the rules tolerate. */
    private static final int SPEED_PERCENT = 4;

    private static final class Clock {
        private double speed;
        private long suspendedMillis;
        private long wallAheadMillis;
    }

    private final SplittableRandom chance;
    private final Map<SimNode, Clock> clocks = new HashMap<>();
    private final boolean suspends;
    private long millis;

    SimClocks(SplittableRandom chance, List<SimNode> nodes) {
        this.chance = chance;
        this.suspends = chance.nextBoolean();
        for (SimNode n : nodes) {
            Clock clock = new Clock();
            clock.speed = 1 + (chance.nextInt(2 * SPEED_PERCENT + 1) - SPEED_PERCENT) / 100.0;
            clocks.put(n, clock);
        }
    }

    void pass(long more) {
        millis += more;
    }

    /** Advances time a little. Occasionally suspends the machine, or steps its wall clock. */
    void passAny(SimNode n) {
        pass(chance.nextInt(6));
        int dice = chance.nextInt(400);
        if (dice > 0) return;
        long much = 200L + chance.nextInt(2_000);
        if (suspends) {
            // Never step a wall clock back during a suspend, which would make it undetectable.
            clocks.get(n).suspendedMillis += much;
            clocks.get(n).wallAheadMillis += much;
            pass(much);
        } else {
            clocks.get(n).wallAheadMillis += chance.nextInt(20_000) - 10_000;
        }
    }

    /** The time since the node's last tick, on its monotonic clock. */
    long since(SimNode n) {
        Clock clock = clocks.get(n);
        long shown = (long) (millis * clock.speed) - clock.suspendedMillis;
        return Math.max(0, shown - n.nowMillis);
    }

    /** How much further the node's wall clock has moved than its monotonic clock. */
    long jump(SimNode n) {
        return clocks.get(n).wallAheadMillis;
    }

    /** The node has read its clocks. */
    void ticked(SimNode n) {
        clocks.get(n).wallAheadMillis = 0;
    }
}
