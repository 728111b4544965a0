package io.ringfence.internal.replica.leader;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import com.sun.management.OperatingSystemMXBean;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.protocol.internal.leader.DeferredRequests;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Lets the leaders of a node that is short of CPU time append one after another, so that each round
 * carries many entries (ADR 0068). A leader is known by what tells it of its turn. Thread-safe.
 */
final class Turns implements Extension {
    /** After this time at the latest, a turn no longer keeps others waiting. */
    static final long TURN_MILLIS_MAX = DeferredRequests.HELD_MILLIS_MAX;

    /** A turn also stops counting after this many times the usual time of a commit. */
    private static final int USUAL_TURNS_MAX = 4;

    private static final long TURN_MILLIS_MIN = 10;

    /** The weight of one turn in the usual time. */
    private static final double WEIGHT = 0.1;

    /** How often the node decides whether it is crowded. */
    static final long SAMPLE_MILLIS = 250;

    private static final double CROWDED_FROM_LOAD = 0.9;
    private static final double CROWDED_UNTIL_LOAD = 0.7;
    private static final FactoryId<Turns> ID = new FactoryId<>(system -> ofThisJvm());

    private record Turn(long startMillis, long endMillis, boolean committed) {}

    private final int atOnce;
    private final DoubleSupplier cpuLoad;
    private final LongSupplier clock;

    /** The leaders that have had commands since the last sample. */
    private final Set<Runnable> busy = new HashSet<>();

    private final Map<Runnable, Turn> running = new HashMap<>();

    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long nextSampleMillis = Long.MIN_VALUE;
    private boolean crowded;
    private double usualMillis = (double) TURN_MILLIS_MAX / USUAL_TURNS_MAX;

    /**
     * @param atOnce how many leaders may have a turn at a time
     * @param cpuLoad from 0 to 1, since its previous call
     * @param clock monotonic, in milliseconds
     */
    Turns(int atOnce, DoubleSupplier cpuLoad, LongSupplier clock) {
        this.clock = clock;
        this.atOnce = atOnce;
        this.cpuLoad = cpuLoad;
    }

    static Turns of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    private static Turns ofThisJvm() {
        return new Turns(
                Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
                () ->
                        ManagementFactory.getOperatingSystemMXBean()
                                        instanceof OperatingSystemMXBean os
                                ? os.getCpuLoad()
                                : 0,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** Called by a leader that has commands. Returns whether it needs a turn for them. */
    synchronized boolean isNeeded(Runnable leader) {
        busy.add(leader);
        long nowMillis = clock.getAsLong();
        if (nowMillis >= nextSampleMillis) {
            crowded =
                    busy.size() > atOnce
                            && cpuLoad.getAsDouble()
                                    >= (crowded ? CROWDED_UNTIL_LOAD : CROWDED_FROM_LOAD);
            nextSampleMillis = nowMillis + SAMPLE_MILLIS;
            busy.clear();
        }
        return crowded;
    }

    /** Starts the leader's turn without telling it, unless the leader has to wait. */
    synchronized boolean tryStart(Runnable leader) {
        startNext();
        if (running.size() >= atOnce) return false;
        running.put(leader, turnFrom(clock.getAsLong()));
        return true;
    }

    private Turn turnFrom(long nowMillis) {
        long millis = Math.max(TURN_MILLIS_MIN, Math.round(USUAL_TURNS_MAX * usualMillis));
        return new Turn(nowMillis, nowMillis + Math.min(millis, TURN_MILLIS_MAX), false);
    }

    /** The leader's entries are committed. Its turn lasts at most as long again. */
    synchronized void committed(Runnable leader) {
        startNext();
        Turn turn = running.get(leader);
        if (turn == null) return;
        long nowMillis = clock.getAsLong();
        long tookMillis = nowMillis - turn.startMillis();
        usualMillis += WEIGHT * (tookMillis - usualMillis);
        running.put(leader, new Turn(turn.startMillis(), nowMillis + tookMillis + 1, true));
    }

    /** The leader is told when its turn starts. It calls this at each step, as time passes. */
    synchronized void await(Runnable leader) {
        if (!running.containsKey(leader)) waiting.add(leader);
        startNext();
    }

    /** Whether the leader's turn still keeps others waiting. */
    synchronized boolean isRunning(Runnable leader) {
        startNext();
        return running.containsKey(leader);
    }

    /** Ends the leader's turn, or its wait. */
    synchronized void leave(Runnable leader) {
        running.remove(leader);
        waiting.remove(leader);
        startNext();
    }

    private void startNext() {
        long nowMillis = clock.getAsLong();
        for (Iterator<Turn> all = running.values().iterator(); all.hasNext(); ) {
            Turn turn = all.next();
            if (nowMillis < turn.endMillis()) continue;
            all.remove();
            // One slow group must hardly raise the usual time, but all may have become slower.
            if (!turn.committed()) {
                usualMillis = Math.min(usualMillis * (1 + WEIGHT) + 1, TURN_MILLIS_MAX);
            }
        }
        for (Iterator<Runnable> next = waiting.iterator();
                next.hasNext() && running.size() < atOnce; ) {
            Runnable leader = next.next();
            next.remove();
            running.put(leader, turnFrom(nowMillis));
            leader.run();
        }
    }
}
