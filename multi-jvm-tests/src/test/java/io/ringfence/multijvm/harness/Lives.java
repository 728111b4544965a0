package io.ringfence.multijvm.harness;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Which lives nodes live, and under which leader: equal as long as none of it is another. */
public record Lives(String leader, long epoch, Map<String, Life> ofNodes) {
    /**
     * @param joinings how often its process replaced its actor system
     * @param downings how often a node downed it
     */
    public record Life(long pid, long joinings, long downings) {}

    public static Lives of(TestCluster cluster, List<Node> nodes) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        Map<String, Life> lives = new TreeMap<>();
        for (Node node : nodes) {
            long pid = node.process().pid();
            lives.put(node.replica(), new Life(pid, node.joinings(), cluster.downings(node)));
        }
        return new Lives(leader.replica(), leader.servingEpoch(), lives);
    }
}
