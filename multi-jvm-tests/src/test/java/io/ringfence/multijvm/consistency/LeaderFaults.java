package io.ringfence.multijvm.consistency;

import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import java.time.Duration;
import java.util.function.Consumer;

/** Injects faults into the leader. Clients make progress without it, and then with it again. */
record LeaderFaults(TestCluster cluster, HistoryLoad load) {
    private static final int ANSWERS_BETWEEN = 250;
    private static final Duration AT_MOST = TestCluster.FAILOVER;

    /** Kills the leader, and restarts it. */
    void kill() {
        befall("killed", cluster::kill, cluster::start);
    }

    /** Pauses the leader until another node has led for a while. */
    void pause() {
        befall("paused", cluster::pause, cluster::resume);
    }

    private void befall(String how, Consumer<String> fault, Consumer<String> cure) {
        load.awaitMore(ANSWERS_BETWEEN, AT_MOST);
        ReplicaView old = cluster.awaitLeader(AT_MOST);
        fault.accept(old.replica());
        cluster.awaitLeaderAbove(old.servingEpoch(), AT_MOST);
        load.awaitMore(ANSWERS_BETWEEN, AT_MOST);
        long cured = System.nanoTime();
        cure.accept(old.replica());
        load.awaitMore(ANSWERS_BETWEEN, AT_MOST);
        cluster.awaitBack(old.replica(), TestCluster.FORMING);
        Report.line(
                "the leader %s was %s, and %d ms after the cure it was back",
                old.replica(), how, (System.nanoTime() - cured) / 1_000_000);
    }
}
