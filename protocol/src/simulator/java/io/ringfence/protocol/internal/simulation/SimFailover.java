package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.leader.Candidacy;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Injects single faults into a healed group of at least three voters. Each time a leader must serve
 * again within a limit that follows from the timeouts.
 */
final class SimFailover implements SimFeature {
    /** A fault that hits a serving group. */
    enum Fault {
        /** All processes start within a second. */
        COLD,
        /** The leader's process is killed, and the others are notified at once. */
        KILLED,
        /** The leader's process is killed, and the others are notified late or never. */
        KILLED_UNSAID,
        FOLLOWER_KILLED,
        CUT_OFF,
        /** The link between the leader and one follower is cut. */
        LINK_CUT,
        /** The leader can send, but not receive. */
        DEAF,
        /** The leader can receive, but not send. */
        MUTE,
        LEADER_PAUSED,
        ALL_PAUSED,
        /** Nodes wrongly believe that the leader's process has exited. */
        SLANDERED,
        MOVED,
        /** Several leaders are started at once. */
        RIVALS,
        HANGS,
        FULL,
        /** Many of the other faults in a short time. */
        STORM
    }

    private static final int FAULTS = 2;

    /** The time allowed beyond the timeouts, for a request, its write and its response. */
    private static final long SLACK_MILLIS = 300;

    private static final long IN_FLIGHT_MILLIS = 20;

    /** The maximum delay of a crash notification. The process may have restarted by then. */
    private static final int LATE_MILLIS = 3_000;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;
    private List<SimNode> nodes;

    SimFailover(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("failovers");
        this.active = run.draws().has("failovers", 50);
    }

    @Override
    public void afterHealing() {
        for (int i = 0; active && i < FAULTS && run.voters().size() >= 3; i++) {
            nodes = run.voters();
            Fault fault = Fault.values()[chance.nextInt(Fault.values().length)];
            long waited = await(fault, inject(fault));
            run.count("failovers after " + fault);
            run.count("failovers after " + fault + ", ms", waited);
            run.heal(run.nodes());
            await(fault, 0);
            run.converge("progress after " + fault);
        }
        if (active) checkCalm();
    }

    /** At the end exactly one voter leads, and no other campaigns. */
    private void checkCalm() {
        run.pass(LATE_MILLIS);
        run.require(
                "one leads when all is well",
                limitMillis(),
                () -> run.isHealthy() && run.voters().stream().filter(n -> n.leading).count() == 1);
    }

    /** Starts all processes within a second. */
    private void startAll() {
        for (SimNode n : nodes) {
            run.pass(chance.nextInt(1_000 / nodes.size()));
            run.start(n);
        }
    }

    /** The time that a group may take to serve, once a majority is connected. */
    private long limitMillis() {
        Candidacy.Times times = run.times();
        long turns = run.nodes().size() * times.turn();
        long lease = run.settings().leaseMillis();
        return times.silence() + turns + times.election() + lease + SLACK_MILLIS;
    }

    /** Waits for a write to succeed within the limit plus {@code moreMillis}; returns the wait. */
    private long await(Fault fault, long moreMillis) {
        long since = run.time().millis();
        // Requests in flight may still complete.
        run.pass(IN_FLIGHT_MILLIS);
        long before = run.world().ledger().done();
        run.require(
                "with a majority connected, one serves in time after " + fault,
                limitMillis() + moreMillis,
                () -> run.world().ledger().done() > before);
        return run.time().millis() - since;
    }

    private SimNode any() {
        return nodes.get(chance.nextInt(nodes.size()));
    }

    private SimNode leader() {
        return nodes.stream().filter(SimNode::serves).findFirst().orElseGet(this::any);
    }

    private SimNode other(SimNode than) {
        SimNode other = any();
        while (other == than) other = any();
        return other;
    }

    /** Injects the fault, and returns the extra time that the next election may take. */
    private long inject(Fault fault) {
        SimNode leader = leader();
        long checkQuorum = leader.leader.seat().settings().checkQuorumMillis();
        switch (fault) {
            case COLD -> {
                for (SimNode n : nodes) run.crash(n);
                startAll();
            }
            case KILLED -> {
                run.crash(leader);
                for (SimNode n : nodes) run.reportLost(leader, n, chance.nextInt(30));
            }
            case KILLED_UNSAID -> {
                run.crash(leader);
                for (SimNode n : nodes) {
                    if (chance.nextBoolean()) {
                        run.reportLost(leader, n, chance.nextInt(LATE_MILLIS));
                    }
                }
            }
            case FOLLOWER_KILLED -> {
                SimNode follower = other(leader);
                run.crash(follower);
                for (SimNode n : nodes) run.reportLost(follower, n, chance.nextInt(30));
            }
            case CUT_OFF -> separate(leader, true, true);
            case LINK_CUT -> {
                SimNode follower = other(leader);
                run.cut(leader, follower);
                run.cut(follower, leader);
            }
            case DEAF -> {
                separate(leader, false, true);
                return checkQuorum;
            }
            case MUTE -> separate(leader, true, false);
            case LEADER_PAUSED -> run.pause(leader, chance.nextInt(8_000));
            case ALL_PAUSED -> {
                long pause = chance.nextInt(8_000);
                for (SimNode n : nodes) run.pause(n, pause + chance.nextInt(20));
                return pause + 20;
            }
            case SLANDERED -> {
                boolean all = chance.nextBoolean();
                for (SimNode n : nodes) {
                    if (all || chance.nextBoolean()) run.reportLost(leader, n, chance.nextInt(100));
                }
            }
            case MOVED -> {
                SimNode next = other(leader);
                boolean named = chance.nextBoolean();
                if (run.runs(leader)) {
                    run.process(leader).move(named ? Optional.of(next.id) : Optional.empty());
                }
            }
            case RIVALS -> {
                for (SimNode n : nodes) {
                    if (run.runs(n)) run.process(n).startRival(false);
                }
            }
            case HANGS -> {
                run.hang(leader);
                return checkQuorum;
            }
            case FULL -> {
                run.fill(leader);
                return checkQuorum;
            }
            case STORM -> storm();
        }
        return 0;
    }

    private void separate(SimNode n, boolean out, boolean in) {
        for (SimNode other : run.nodes()) {
            if (other == n) continue;
            if (out) run.cut(n, other);
            if (in) run.cut(other, n);
        }
    }

    private void storm() {
        run.network().set(new SimNetwork.Weather(3, 0, chance.nextInt(20), 0, 0));
        for (int i = 0; i < 8; i++) {
            Fault next = Fault.values()[chance.nextInt(Fault.values().length - 1)];
            if (next != Fault.COLD && next != Fault.ALL_PAUSED) inject(next);
            run.pass(chance.nextInt(500));
            for (SimNode n : nodes) if (!n.up && chance.nextInt(3) == 0) run.start(n);
            if (chance.nextInt(3) == 0) run.healNetwork();
        }
        run.heal(run.nodes());
    }
}
