package io.ringfence.protocol.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Time in a world whose leaders answer reads by lease: it passes for all nodes alike, though their
 * clocks differ in speed, wall clocks are set, and a machine may be suspended, which its monotonic
 * clock does not notice.
 */
final class SimClocks {
    /** Two clocks differ by less than a tenth, which is what the rules allow for. */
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

    /** Mostly a little; now and then one machine stops, or a wall clock is set. */
    void passAny(SimNode n) {
        pass(chance.nextInt(6));
        int dice = chance.nextInt(400);
        if (dice > 0) return;
        long much = 200L + chance.nextInt(2_000);
        if (suspends) {
            // No wall clock is set back while a machine sleeps, or nothing would tell.
            clocks.get(n).suspendedMillis += much;
            clocks.get(n).wallAheadMillis += much;
            pass(much);
        } else {
            clocks.get(n).wallAheadMillis += chance.nextInt(20_000) - 10_000;
        }
    }

    /** How much the monotonic clock shows since the last tick. */
    long since(SimNode n) {
        Clock clock = clocks.get(n);
        long shown = (long) (millis * clock.speed) - clock.suspendedMillis;
        return Math.max(0, shown - n.nowMillis);
    }

    /** How much more the wall clock shows. */
    long jump(SimNode n) {
        return clocks.get(n).wallAheadMillis;
    }

    /** The node looked at its clocks. */
    void ticked(SimNode n) {
        clocks.get(n).wallAheadMillis = 0;
    }
}
