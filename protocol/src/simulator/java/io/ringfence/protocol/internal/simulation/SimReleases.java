package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.types.KindMarks;
import java.util.SplittableRandom;

/**
 * Rollouts: nodes restart with the next release, or are rolled back, while all other faults go on.
 * {@link ReleaseLedger} has the safety properties.
 */
final class SimReleases implements SimFeature {
    static final String MARKS = "kind marks";

    private static final String PASSES = "no command waits once all nodes run one release";
    private static final int STEPS_PER_DEPLOYMENT = 40;
    private static final int STEPS_PER_MARK = 20;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;
    private final boolean manual;
    private final boolean entities;
    private final boolean marked;
    private final SplittableRandom marks;

    /** The release that is being rolled out. */
    private int target = 2;

    SimReleases(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("releases");
        this.active = run.draws().has("releases", 60) && run.settings().decides();
        this.manual = run.draws().has("manual activation", 40);
        this.entities = run.draws().has("entities", 35);
        this.marked = run.draws().has(MARKS, 30);
        this.marks = run.draws().of(MARKS);
    }

    /** Some groups bootstrap in the middle of a rollout. */
    @Override
    public void beforeStart() {
        if (active) run.nodes().forEach(n -> deploy(n, chance.nextInt(3) == 0 ? target : 1));
    }

    private void deploy(SimNode n, int number) {
        boolean up = n.up;
        if (up) run.crash(n);
        run.recorded("deploy", n, number, manual, entities, marked);
        n.release = new SimRelease(number, manual, entities, marked);
        if (up) run.start(n);
    }

    @Override
    public void onFaultyStep() {
        if (active && marked && marks.nextInt(STEPS_PER_MARK) == 0) closeKind(marks.nextBoolean());
        if (!active || chance.nextInt(STEPS_PER_DEPLOYMENT) != 0) return;
        SimNode n = run.nodes().get(chance.nextInt(run.nodes().size()));
        if (n.release.number() < target) {
            deploy(n, target);
        } else if (chance.nextInt(3) == 0) {
            run.count("rollbacks");
            deploy(n, target - 1);
        } else if (isActive()) {
            run.count("releases activated");
            target++;
        } else {
            activate();
        }
    }

    private void activate() {
        run.leader().filter(n -> manual && run.runs(n)).ifPresent(run::activate);
    }

    private void closeKind(boolean closes) {
        run.leader().filter(run::runs).ifPresent(n -> run.closeKind(n, closes));
    }

    private boolean isOpen() {
        return run.leader()
                .flatMap(n -> n.leader.replication())
                .filter(r -> KindMarks.of(r.log().shape()).isEmpty())
                .filter(r -> KindMarks.of(r.log().shape(r.commitIndex())).isEmpty())
                .isPresent();
    }

    private boolean isActive() {
        return run.leader()
                .flatMap(n -> n.leader.replication())
                .filter(r -> SimRelease.numberOf(r.log().shape(r.commitIndex())) == target)
                .isPresent();
    }

    /** The operator starts a node that was refused with the release that its log needs. */
    @Override
    public void onStep() {
        for (SimNode n : run.nodes()) {
            if (!n.refused) continue;
            n.refused = false;
            run.count("releases refused");
            if (!n.up) run.start(n);
        }
    }

    @Override
    public void afterHealing() {
        if (!active) return;
        for (long left = run.catchUpMillis(); marked && !isOpen(); left -= 500) {
            Ledger.check(left > 0, PASSES, "the kind is not reopened" + run.summary());
            closeKind(false);
            run.pass(500);
        }
        for (SimNode n : run.nodes()) {
            if (n.release.number() == target) continue;
            deploy(n, target);
            run.converge("a group goes on during a rollout");
        }
        for (long left = run.catchUpMillis(); !isActive(); left -= 500) {
            Ledger.check(left > 0, PASSES, "release " + target + " is not active" + run.summary());
            activate();
            run.pass(500);
        }
        Ledger ledger = run.world().ledger();
        long waited = run.world().clients().awaitedUpgrades();
        run.require(
                PASSES,
                run.catchUpMillis(),
                () -> ledger.decisions().newestKind(ledger.committedEntries()) == target);
        run.converge(PASSES);
        Ledger.check(run.world().clients().awaitedUpgrades() == waited, PASSES, run.summary());
        if (entities) rollBack();
    }

    /** A node is refused if the group has bootstrapped with the later release. */
    private void rollBack() {
        run.nodes().forEach(n -> deploy(n, target - 1));
        run.converge("a group goes on after a rollback");
        activate();
        if (run.nodes().stream().allMatch(n -> n.release.number() < target)) {
            run.count("active releases rolled back");
        }
    }
}
