package io.ringfence.protocol.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.leader.Candidacy;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A simulation run in which the nodes start leaders themselves. It injects one fault after another,
 * and each time a leader must serve again within a time limit.
 */
final class SimFailover {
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

    private static final int FAULTS = 4;

    /** The time allowed beyond the timeouts, for a request, its write and its response. */
    private static final long SLACK_MILLIS = 300;

    private static final long IN_FLIGHT_MILLIS = 20;

    /** The maximum delay of a crash notification. The process may have restarted by then. */
    private static final int LATE_MILLIS = 3_000;

    private final SplittableRandom chance;
    private final SimTurns turns;
    private final SimCluster world;
    private final List<SimNode> nodes;
    private final Map<Fault, List<Long>> gaps = new EnumMap<>(Fault.class);
    private Fault last = Fault.COLD;

    SimFailover(SafetyRules rules, long seed) {
        this.chance = new SplittableRandom(seed);
        int replicas = chance.nextInt(4) == 0 ? 5 : 3;
        SimSettings.Pace pace =
                chance.nextBoolean() ? SimSettings.Pace.PATIENT : SimSettings.Pace.USUAL;
        SimSettings plain = SimSettings.plain(pace);
        SimSettings settings = chance.nextInt(3) == 0 ? plain.withLease(400) : plain;
        this.turns = new SimTurns(rules, replicas, settings, chance);
        this.world = turns.world();
        this.nodes = turns.nodes();
    }

    SimTurns turns() {
        return turns;
    }

    /** Returns the downtimes in milliseconds, by kind of fault. */
    Map<Fault, List<Long>> run() {
        turns.recorded("unplaced");
        startAll();
        note(await(0));
        for (int i = 0; i < FAULTS; i++) {
            List<Fault> all = List.of(Fault.values());
            last = all.get(chance.nextInt(all.size()));
            note(await(inject(last)));
            heal();
            await(0);
            turns.time().pass(chance.nextInt(1_000));
        }
        checkCalm();
        for (SimNode n : nodes) turns.stopLeader(n);
        world.ledger().onEnd();
        return gaps;
    }

    /** At the end exactly one node leads, and no other campaigns. */
    private void checkCalm() {
        turns.time().pass(LATE_MILLIS + limitMillis());
        List<SimNode> leading = nodes.stream().filter(n -> n.leading).toList();
        if (leading.size() == 1 && leading.get(0).serves()) return;
        throw new PropertyViolation("one leads when all is well", summary());
    }

    /** Starts all processes within a second. */
    void startAll() {
        long latest = 0;
        for (SimNode n : nodes) {
            long later = chance.nextInt(1_000);
            latest = Math.max(latest, later);
            turns.time().in(later, () -> turns.boot(n));
        }
        turns.time().pass(latest);
    }

    /** The time that a group may take to serve, once a majority is connected. */
    long limitMillis() {
        Candidacy.Times times = turns.times();
        return times.silence() + nodes.size() * times.turn() + times.election() + SLACK_MILLIS;
    }

    private void note(long gapMillis) {
        gaps.computeIfAbsent(last, each -> new ArrayList<>()).add(gapMillis);
    }

    /**
     * Waits for a request to succeed within the limit plus {@code moreMillis}; returns the wait.
     */
    private long await(long moreMillis) {
        long since = turns.time().millis();
        // Requests in flight may still complete.
        turns.time().pass(IN_FLIGHT_MILLIS);
        long before = world.ledger().done();
        long limit = since + limitMillis() + moreMillis;
        while (world.ledger().done() == before) {
            if (turns.time().step(limit)) continue;
            throw new PropertyViolation(
                    "with a majority connected, one serves in time",
                    last + ", " + (limit - since) + " ms: " + summary());
        }
        return turns.time().millis() - since;
    }

    private String summary() {
        StringBuilder text = new StringBuilder();
        for (SimNode n : nodes) text.append("\n  ").append(n.up ? "" : "(down) ").append(n.line());
        return text.toString();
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
                for (SimNode n : nodes) turns.kill(n);
                startAll();
            }
            case KILLED -> {
                turns.kill(leader);
                for (SimNode n : nodes) notifyExit(leader, n, chance.nextInt(30));
            }
            case KILLED_UNSAID -> {
                turns.kill(leader);
                for (SimNode n : nodes) {
                    if (chance.nextBoolean()) notifyExit(leader, n, chance.nextInt(LATE_MILLIS));
                }
            }
            case FOLLOWER_KILLED -> {
                SimNode follower = other(leader);
                turns.kill(follower);
                for (SimNode n : nodes) notifyExit(follower, n, chance.nextInt(30));
            }
            case CUT_OFF -> separate(leader, true, true);
            case LINK_CUT -> {
                SimNode follower = other(leader);
                turns.cut(leader, follower);
                turns.cut(follower, leader);
            }
            case DEAF -> {
                separate(leader, false, true);
                return checkQuorum;
            }
            case MUTE -> separate(leader, true, false);
            case LEADER_PAUSED -> turns.pause(leader, chance.nextInt(8_000));
            case ALL_PAUSED -> {
                long pause = chance.nextInt(8_000);
                for (SimNode n : nodes) turns.pause(n, pause + chance.nextInt(20));
                return pause + 20;
            }
            case SLANDERED -> {
                boolean all = chance.nextBoolean();
                for (SimNode n : nodes) {
                    if (all || chance.nextBoolean()) notifyExit(leader, n, chance.nextInt(100));
                }
            }
            case MOVED -> {
                SimNode next = other(leader);
                boolean named = chance.nextBoolean();
                turns.manager(leader).move(named ? Optional.of(next.id) : Optional.empty());
            }
            case RIVALS -> {
                for (SimNode n : nodes) {
                    if (n.up && !n.leading) turns.manager(n).start(Optional.empty());
                }
            }
            case HANGS -> {
                turns.hang(leader);
                return checkQuorum;
            }
            case FULL -> {
                turns.fill(leader);
                return checkQuorum;
            }
            case STORM -> storm();
        }
        return 0;
    }

    private void notifyExit(SimNode ended, SimNode to, long afterMillis) {
        if (to == ended) return;
        ReplicaId which = ended.id;
        turns.at(to, afterMillis, () -> turns.manager(to).onNodeLost(which));
    }

    private void separate(SimNode n, boolean out, boolean in) {
        for (SimNode other : nodes) {
            if (other == n) continue;
            if (out) turns.cut(n, other);
            if (in) turns.cut(other, n);
        }
    }

    private void storm() {
        List<Fault> all = List.of(Fault.values());
        turns.loseSome(chance.nextInt(20));
        for (int i = 0; i < 12; i++) {
            Fault next = all.get(chance.nextInt(all.size() - 1));
            if (next != Fault.COLD) inject(next);
            turns.time().pass(chance.nextInt(500));
            for (SimNode n : nodes) if (!n.up && chance.nextInt(3) == 0) turns.boot(n);
            if (chance.nextInt(3) == 0) turns.healNetwork();
        }
        heal();
    }

    /** Heals all faults, and notifies each node that the others are up. */
    private void heal() {
        turns.loseSome(0);
        turns.healNetwork();
        for (SimNode n : nodes) turns.time().pass(turns.pauseLeftMillis(n));
        for (SimNode n : nodes) {
            if (n.full) turns.free(n);
            if (n.hangs) turns.unhang(n);
            if (n.up) {
                for (SimNode other : nodes) {
                    long later = chance.nextInt(100);
                    turns.at(other, later, () -> turns.manager(other).onReturned(n.id));
                }
            } else {
                turns.boot(n);
            }
        }
    }
}
