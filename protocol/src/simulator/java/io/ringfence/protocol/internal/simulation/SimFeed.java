package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.format.Feature;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Entities with a feed. Nodes restart with other consumers, receivers are down, and an operator
 * rewinds, skips and removes, while all other faults go on. {@link FeedLedger} has the properties.
 */
final class SimFeed implements SimFeature {
    static final String FEATURE = "feed";

    private static final int STEPS_PER_DEPLOYMENT = 120;
    private static final int STEPS_PER_OUTAGE = 30;
    private static final int STEPS_PER_OPERATION = 12;

    /** The steps of all consumers in the healed group. */
    private static final int CALM_STEPS = 80;

    private static final int DRAIN_STEPS_MAX = 5_000;
    private static final int NEWEST = SimConsumers.RELEASES.size() - 1;

    private final Simulation run;
    private final SimConsumers consumers;
    private final SplittableRandom chance;
    private final boolean active;
    private final boolean upgrades;

    /** The consumers whose receivers are down. */
    private final Set<String> down = new HashSet<>();

    SimFeed(Simulation run) {
        this.run = run;
        this.consumers = run.world().ledger().decisions().consumers();
        this.chance = run.draws().of(FEATURE);
        this.active =
                run.draws().has(FEATURE, run.settings().effects() ? 35 : 70)
                        && run.settings().decides()
                        && Feature.FEED.isActive(run.settings().format());
        this.upgrades = run.draws().has("upgrade to the feed", 40);
    }

    @Override
    public void beforeStart() {
        if (!active) return;
        run.recorded("feed");
        run.count("runs with a feed");
        consumers.activate();
        if (upgrades) down.addAll(SimEntities.OUTBOXES);
        for (SimNode n : run.nodes()) deploy(n, upgrades && !n.joins ? SimConsumers.OLD_BUILD : 1);
    }

    private void deploy(SimNode n, int release) {
        boolean up = n.up;
        if (up) run.crash(n);
        run.recorded("declare", n, release);
        n.declare(release);
        if (up) run.start(n);
    }

    @Override
    public void onFaultyStep() {
        if (!active) return;
        if (chance.nextInt(STEPS_PER_DEPLOYMENT) == 0) {
            List<SimNode> old = run.nodes().stream().filter(n -> n.isOldBuild).toList();
            deploy(any(old.isEmpty() ? run.nodes() : old), 1 + chance.nextInt(NEWEST));
        }
        consume();
    }

    private <T> T any(List<T> all) {
        return all.get(chance.nextInt(all.size()));
    }

    /** A deposed leader's node goes on, as long as it does not know. */
    private void consume() {
        if (chance.nextInt(STEPS_PER_OUTAGE) == 0) {
            String name = any(SimConsumers.NAMES);
            if (!down.remove(name) && down.size() < 3) down.add(name);
        }
        for (SimNode n : run.nodes()) {
            String name = any(SimConsumers.NAMES);
            if (chance.nextInt(STEPS_PER_OPERATION) == 0) send("operate", n, name);
            if (!down.contains(name) && SimConsumers.handles(n, name)) send("consume", n, name);
        }
    }

    private void send(String what, SimNode n, String name) {
        if (!n.serves() || !run.runs(n) || !run.process(n).takesRequests()) return;
        long dice = chance.nextLong();
        run.recorded(what, n, name, dice);
        run.world().calls().feed(n, what.equals("operate"), name, dice);
    }

    /** A rollout under load. Then all receivers are up, and each consumer gets the rest. */
    @Override
    public void afterHealing() {
        if (!active) return;
        int release = chance.nextInt(2, NEWEST + 1);
        for (SimNode n : run.nodes()) if (n.consumers != release) deploy(n, release);
        run.require("a group goes on after a rollout", run.servingMillis(), run.moreWrites());
        for (int i = 0; i < CALM_STEPS; i++) {
            consume();
            run.pass(run.stepMillis());
        }
        long due = run.world().ledger().committedEntries();
        List<String> creditors = consumers.ledger().creditors(due);
        for (int steps = 0; !creditors.isEmpty(); steps++) {
            Ledger.check(steps < DRAIN_STEPS_MAX, FeedLedger.EVERY, "still owed:", creditors);
            String name = any(creditors);
            run.leader().ifPresent(n -> send("consume", n, name));
            run.pass(run.stepMillis());
            creditors = consumers.ledger().creditors(due);
        }
        consumers.end();
        run.converge("a group goes on after its consumers have caught up");
    }
}
