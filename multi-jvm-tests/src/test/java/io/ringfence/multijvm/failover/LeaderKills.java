package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Kills the leader's JVM again and again while clients write, and measures for how long nothing was
 * acknowledged.
 */
final class LeaderKills {
    /**
     * Clients whose write reached the dead leader wait for its outcome, while the others continue.
     */
    private static final int CLIENTS = 8;

    private static final int WRITES_PER_SECOND = 50;
    private static final int WRITES_BETWEEN = 50;

    private final TestCluster cluster;
    private final List<Kill> kills = new ArrayList<>();

    private LeaderKills(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the cost of each kill, after verifying every write. */
    static List<Kill> run(TestCluster cluster, String prefix, int kills) {
        return run(cluster, prefix, kills, () -> {});
    }

    /**
     * @param stopOthers stops any other load, without which the replicas never converge
     */
    static List<Kill> run(TestCluster cluster, String prefix, int kills, Runnable stopOthers) {
        LeaderKills story = new LeaderKills(cluster);
        try (WriteLoad load = WriteLoad.start(cluster, prefix, CLIENTS, WRITES_PER_SECOND)) {
            for (int kill = 1; kill <= kills; kill++) {
                Kill done = story.kill(load);
                Report.line("kill %d of %d: %d ms", kill, kills, done.outage().toMillis());
            }
            stopOthers.run();
            Tally tally = load.stop();

            Report.line("%s: %s", prefix, tally);
            assertThat(tally.acknowledged()).hasSizeGreaterThan(kills * WRITES_BETWEEN);
            tally.verify(cluster);
        }
        return story.kills;
    }

    private Kill kill(WriteLoad load) {
        load.awaitMore(WRITES_BETWEEN, TestCluster.FAILOVER);
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        long killedNanos = cluster.kill(old.replica());
        load.awaitAcknowledgedAbove(old.servingEpoch(), TestCluster.FAILOVER);
        ReplicaView leader = cluster.awaitLeaderAbove(old.servingEpoch(), TestCluster.FAILOVER);
        Node back = cluster.node(old.replica());
        long welcomes = back.welcomes();
        cluster.start(old.replica());
        cluster.awaitBack(old.replica(), TestCluster.FORMING);
        // A node follows before it is an Akka member. Akka would see the next kill as the loss of a
        // majority.
        cluster.await("it is a member", TestCluster.FORMING, () -> back.welcomes() > welcomes);
        Kill kill = cost(load.tally(), old, leader, killedNanos);
        kills.add(kill);
        return kill;
    }

    private static Kill cost(Tally tally, ReplicaView old, ReplicaView leader, long killedNanos) {
        Attempt next = tally.acknowledgedAbove(old.servingEpoch()).orElseThrow();
        Duration outage = Duration.ofNanos(next.answeredNanos() - killedNanos);
        return new Kill(
                killedNanos,
                outage,
                tally.gapAfter(old.servingEpoch()),
                tally.outcomesSince(killedNanos),
                phases(leader.failover(), outage));
    }

    /** The duration of each phase, and of the rest: failure detection and the write itself. */
    private static Map<String, Long> phases(Map<String, Long> ends, Duration outage) {
        Map<String, Long> phases = new LinkedHashMap<>();
        long before = 0;
        for (Map.Entry<String, Long> end : ends.entrySet()) {
            if (end.getKey().equals("detected")) continue;
            phases.put(end.getKey(), end.getValue() - before);
            before = end.getValue();
        }
        phases.put("the rest", outage.toMillis() - before);
        return phases;
    }
}
