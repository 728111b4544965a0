package io.ringfence.protocol.internal.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * What happens to a group's time over months: all nodes are off, paused or idle for longer than any
 * TTL, a minority's wall clocks are far off, and all wall clocks are stepped. {@link TimeLedger}
 * checks the effects.
 */
final class SimDates implements SimFeature {
    private static final long MONTH_MILLIS = 30L * 24 * 3_600_000;
    private static final long IDLE_MILLIS = TimeLedger.TTL_MILLIS + 1_000;

    /** Each kind of event happens about once in this many steps. */
    private static final int RARITY = 600;

    private final Simulation run;
    private final SplittableRandom chance;
    private final List<Runnable> events = new ArrayList<>();
    private final boolean stepsBack;

    /** The same nodes throughout a run, because a late message may carry an old reading. */
    private final List<SimNode> minority;

    SimDates(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("dates");
        SimChance draws = run.draws();
        // A wall clock that is stepped back could hide a suspend from the read lease.
        this.stepsBack = run.settings().leaseMillis() == 0;
        List<SimNode> voters =
                new ArrayList<>(
                        run.nodes().subList(0, run.world().rules().roster().voters().size()));
        int majority = voters.size() / 2 + 1;
        for (int i = 0; i < majority; i++) voters.remove(chance.nextInt(voters.size()));
        this.minority = voters;
        if (draws.has("outages", 30)) events.add(this::switchOff);
        if (draws.has("long pauses", 25)) events.add(this::pauseAll);
        if (draws.has("idle", 15)) events.add(this::idle);
        if (draws.has("wrong clocks", 35)) events.add(this::setWrong);
        if (draws.has("steps of all clocks", 25)) events.add(this::stepAll);
    }

    @Override
    public void onFaultyStep() {
        for (Runnable event : events) if (chance.nextInt(RARITY) == 0) event.run();
    }

    /** Up to a month. Half of the results are spread over all orders of magnitude, from seconds. */
    static long longMillis(SplittableRandom chance) {
        long most = chance.nextBoolean() ? MONTH_MILLIS : MONTH_MILLIS >> chance.nextInt(19);
        return chance.nextLong(TimeLedger.TTL_MILLIS, most);
    }

    private void switchOff() {
        List<SimNode> up = run.nodes().stream().filter(n -> n.up).toList();
        up.forEach(run::crash);
        run.elapse(longMillis(chance));
        up.forEach(run::start);
        run.count("outages");
    }

    /** No scheduled event runs meanwhile, so all processes and all messages stand still. */
    private void pauseAll() {
        long millis = longMillis(chance);
        boolean suspends = chance.nextBoolean();
        if (suspends) run.nodes().forEach(n -> run.stopMonotonicClock(n, millis));
        run.elapse(millis);
        run.count(suspends ? "suspends of all nodes" : "pauses of all nodes");
    }

    /** The clients send nothing. Then a deployment may restart the leader. */
    private void idle() {
        run.pass(IDLE_MILLIS);
        if (chance.nextBoolean()) run.leader().ifPresent(this::restart);
        run.count("idle times");
    }

    private void restart(SimNode n) {
        run.crash(n);
        run.start(n);
    }

    /** Sets a clock of the minority far off, or corrects it. */
    private void setWrong() {
        if (minority.isEmpty()) return;
        SimNode n = minority.get(chance.nextInt(minority.size()));
        long offMillis = n.host.wallMillis - run.world().hosts().realMillis();
        boolean corrects = stepsBack && offMillis != 0 && chance.nextBoolean();
        run.stepWallClock(n, corrects ? -offMillis : stepMillis());
        run.count(corrects ? "clocks corrected" : "clocks set wrong");
    }

    private void stepAll() {
        long millis = stepMillis();
        for (SimNode n : run.nodes()) run.stepWallClock(n, millis);
        run.count("steps of all clocks");
    }

    private long stepMillis() {
        return stepsBack && chance.nextInt(3) == 0 ? -longMillis(chance) : longMillis(chance);
    }
}
