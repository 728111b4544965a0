package io.ringfence.multijvm.harness;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The leader and each node's incarnation. Equal as long as no election, restart or downing
 * happened.
 */
public record Incarnations(String leader, long epoch, Map<String, Incarnation> ofNodes) {
    /**
     * @param joinings how often the process replaced its actor system
     * @param downings how often the node was downed
     */
    public record Incarnation(long pid, long joinings, long downings) {}

    public static Incarnations of(TestCluster cluster, List<Node> nodes) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        Map<String, Incarnation> lives = new TreeMap<>();
        for (Node node : nodes) {
            long pid = node.process().pid();
            lives.put(
                    node.replica(), new Incarnation(pid, node.joinings(), cluster.downings(node)));
        }
        return new Incarnations(leader.replica(), leader.servingEpoch(), lives);
    }
}
