package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Link;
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
        befall("killed", cluster::kill, dead -> {}, cluster::start);
    }

    /** Pauses the leader until another node has led for a while. */
    void pause() {
        befall("paused", cluster::pause, asleep -> {}, cluster::resume);
    }

    /** Partitions the leader until another node has led for a while. */
    void cutOff() {
        befall(
                "cut off",
                replica -> cluster.network().isolate(replica, Link.State.BLACK_HOLE),
                this::isSecondSingleton,
                replica -> cluster.network().heal());
    }

    /** The old leader is not downed on its own side, so two leader actors exist at once. */
    private void isSecondSingleton(String replica) {
        assertThat(cluster.node(replica).view())
                .hasValueSatisfying(view -> assertThat(view.isPlaced()).isTrue());
    }

    private void befall(
            String how, Consumer<String> fault, Consumer<String> meanwhile, Consumer<String> cure) {
        load.awaitMore(ANSWERS_BETWEEN, AT_MOST);
        ReplicaView old = cluster.awaitLeader(AT_MOST);
        fault.accept(old.replica());
        cluster.awaitLeaderAbove(old.servingEpoch(), AT_MOST);
        meanwhile.accept(old.replica());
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
