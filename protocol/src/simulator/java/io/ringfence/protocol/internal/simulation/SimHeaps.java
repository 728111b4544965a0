package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.HeapLevel;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The nodes' heaps or disks fill up and empty again. {@link GrowthLedger} has the properties. */
final class SimHeaps implements SimFeature {
    private static final int STEPS_PER_CHANGE = 60;

    /** Long enough for a level to reach the leader, and for older responses to arrive. */
    private static final long REPORT_MILLIS = 2_000;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;
    private final boolean ofDisks;

    SimHeaps(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("heaps");
        this.active = run.draws().has("full heaps", 20);
        this.ofDisks = run.draws().has("full disks", 40);
    }

    private void set(SimNode n, HeapLevel level) {
        if (ofDisks) run.disk(n, level);
        else run.heap(n, level);
    }

    @Override
    public void onFaultyStep() {
        if (!active || chance.nextInt(STEPS_PER_CHANGE) != 0) return;
        SimNode n = run.nodes().get(chance.nextInt(run.nodes().size()));
        set(n, HeapLevel.of(chance.nextInt(HeapLevel.values().length)));
    }

    @Override
    public void heal(List<SimNode> nodes) {
        for (SimNode n : nodes) if (n.host.heap != HeapLevel.ROOM) run.heap(n, HeapLevel.ROOM);
    }

    /** One voter is full under two leaders in turn, and then has room again. */
    @Override
    public void afterHealing() {
        if (!active || run.voters().isEmpty()) return;
        SimNode full = run.voters().get(chance.nextInt(run.voters().size()));
        settle(full, chance.nextBoolean() ? HeapLevel.FULL : HeapLevel.CRITICAL);
        requireService();
        run.leader().ifPresent(this::restart);
        requireService();
        settle(full, HeapLevel.ROOM);
        run.converge("a group takes all commands once it has room again");
        run.world().growth().expectKnown(Optional.empty());
    }

    private void restart(SimNode n) {
        run.crash(n);
        run.start(n);
    }

    private void settle(SimNode n, HeapLevel level) {
        run.world().growth().expectKnown(Optional.empty());
        set(n, level);
        run.pass(REPORT_MILLIS);
        run.world().growth().expectKnown(Optional.of(n));
    }

    private void requireService() {
        run.converge("a full group completes the commands that do not grow");
        long reads = run.world().ledger().readsDone();
        run.leader().ifPresent(run::read);
        run.require(
                "a full group serves reads",
                run.servingMillis(),
                () -> run.world().ledger().readsDone() > reads);
    }
}
