package io.ringfence.protocol.internal.simulation;

import java.util.List;
import java.util.SplittableRandom;

/**
 * A bad release: nodes restart with a faulty {@code apply}, and later with the right one, while all
 * other faults go on. Each restart replays the log, so wrong states come and go.
 */
final class SimDivergence implements SimFeature {
    private static final int AWAY_STEPS_MAX = 200;
    private static final int HOPELESS_MILLIS = 2_000;

    private final Simulation run;
    private final SplittableRandom chance;
    private final List<SimNode> nodes;
    private final boolean active;
    private final int perMille;

    /** A node that is kept down, so that it falls behind the others' logs. */
    private SimNode away;

    private int awaySteps;

    SimDivergence(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("faulty apply");
        this.nodes = run.nodes();
        this.active = run.draws().has("faulty apply", 35) && run.settings().takesSnapshots();
        this.perMille = 5 + chance.nextInt(25);
    }

    private DivergenceLedger ledger() {
        return run.world().ledger().divergence();
    }

    @Override
    public void onFaultyStep() {
        if (!active) return;
        if (awaySteps > 0) keepAway();
        if (chance.nextInt(1_000) >= perMille) return;
        SimNode n = nodes.get(chance.nextInt(nodes.size()));
        if (n.faultyApply) {
            if (chance.nextInt(3) == 0) restart(n, false);
        } else if (nodes.stream().noneMatch(this::isSuspect)) {
            if (run.world().ledger().done() > 0 && run.disks().mayLoseAll(List.of(n))) deploy(n);
        } else if (!isSuspect(n)) {
            strikeBystander(n);
        }
    }

    private boolean isSuspect(SimNode n) {
        return n.faultyApply || ledger().hasWrongState(n);
    }

    /** A difference lasts only while one of the right voters is missing. */
    private void deploy(SimNode n) {
        restart(n, true);
        SimNode other = nodes.get(chance.nextInt(nodes.size()));
        if (other != n && chance.nextBoolean()) strikeBystander(other);
    }

    private void strikeBystander(SimNode n) {
        if (chance.nextInt(3) == 0 && run.disks().mayLose(n, true)) {
            run.crash(n);
            run.erase(n);
            if (run.settings().joiners() > 0) run.join(n);
            run.start(n);
            return;
        }
        // The node that returns needs a snapshot just when its best witness has left.
        if (away != null && !away.up) run.start(away);
        away = n;
        awaySteps = 1 + chance.nextInt(AWAY_STEPS_MAX);
        for (SimNode other : nodes) run.reportLost(n, other, 0);
        keepAway();
    }

    private void keepAway() {
        if (--awaySteps > 0 && away.up) run.crash(away);
        if (awaySteps == 0 && !away.up) run.start(away);
    }

    private void restart(SimNode n, boolean faulty) {
        if (n.up) run.crash(n);
        run.recorded(faulty ? "miscount" : "correct", n);
        n.faultyApply = faulty;
        run.start(n);
    }

    /**
     * The operator restarts the faulty nodes with the right release. If a quorum still has the
     * right state, all replicas must get it. Otherwise only {@code recover-group} can tell which is
     * right.
     */
    @Override
    public boolean afterFaults() {
        if (!active || nodes.stream().noneMatch(n -> ledger().isTainted(n) || n.staysOut())) {
            return !ledger().isOutnumbered() && !hasLostItsMajority();
        }
        for (SimNode n : nodes) if (n.faultyApply) restart(n, false);
        run.heal(nodes);
        // Even a hopeless group gets the time to quarantine the wrong replica.
        run.await(HOPELESS_MILLIS, this::isRepaired);
        run.require(
                "a quorum with the right state repairs the others",
                run.servingMillis() + run.catchUpMillis(),
                () -> isRepaired() || !isDecidable());
        boolean repaired = isRepaired() && !ledger().isOutnumbered();
        run.count(repaired ? "wrong states repaired" : "wrong states without a quorum");
        return repaired;
    }

    /** A quarantine and a wiped disk at the same time count as two lost disks. */
    private boolean hasLostItsMajority() {
        return nodes.stream().anyMatch(ledger()::isOutvoted) && !run.disks().mayLoseAll(List.of());
    }

    private boolean isRepaired() {
        for (SimNode n : nodes) if (n.staysOut()) restart(n, false);
        return run.isHealthy() && members().stream().noneMatch(ledger()::hasWrongState);
    }

    /** A node that was removed keeps whatever state it has. */
    private List<SimNode> members() {
        return run.members().orElseThrow().all().stream().map(run.world()::node).toList();
    }

    private boolean isDecidable() {
        List<SimNode> noWitness =
                nodes.stream()
                        .filter(n -> ledger().isTainted(n) || isCopy(n) || isBehind(n))
                        .toList();
        return !ledger().isOutnumbered() && run.disks().mayLoseAll(noWitness);
    }

    /** A replica that needs a snapshot cannot say which one is right. */
    private boolean isBehind(SimNode n) {
        return run.leader()
                .map(leader -> leader.leader.replication().orElseThrow().log().base().index())
                .filter(base -> n.state.log().lastId().index().isBefore(base))
                .isPresent();
    }

    private static boolean isCopy(SimNode n) {
        return n.state.snapshot().filter(s -> s.copyOf().isPresent()).isPresent();
    }

    /** A node whose {@code apply} stays faulty ends up outside, until it gets the right one. */
    @Override
    public void afterHealing() {
        if (!active || run.voters().size() < 3 || chance.nextInt(3) != 0) return;
        if (!run.await(
                run.catchUpMillis(),
                () -> run.voters().stream().noneMatch(SimDivergence::isCopy))) {
            throw new PropertyViolation("a copy is confirmed once all voters agree", run.summary());
        }
        run.converge("progress after the heal");
        List<SimNode> voters = run.voters();
        SimNode victim = voters.get(chance.nextInt(voters.size()));
        restart(victim, true);
        run.require(
                "a replica that differs again stays out", run.catchUpMillis(), victim::staysOut);
        run.require(
                "a replica that stays out stops nobody else",
                run.servingMillis(),
                run.moreWrites());
        restart(victim, false);
        run.converge("a corrected replica is readmitted");
    }
}
