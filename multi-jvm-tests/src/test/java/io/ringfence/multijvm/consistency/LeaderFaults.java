package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Link;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import java.time.Duration;
import java.util.function.Consumer;

/** What befalls the leader, once each, while clients get on without it, and then with it again. */
record LeaderFaults(TestCluster cluster, HistoryLoad load) {
    private static final int ANSWERS_BETWEEN = 250;
    private static final Duration AT_MOST = TestCluster.FAILOVER;

    /** It is killed, and started again. */
    void kill() {
        befall("killed", cluster::kill, dead -> {}, cluster::start);
    }

    /** It is paused until others have led for a while. */
    void pause() {
        befall("paused", cluster::pause, asleep -> {}, cluster::resume);
    }

    /** Nothing passes between it and the others until these have led for a while. */
    void cutOff() {
        befall(
                "cut off",
                replica -> cluster.network().isolate(replica, Link.State.BLACK_HOLE),
                this::isSecondSingleton,
                replica -> cluster.network().heal());
    }

    /** Nobody downs it on its own side: a leader actor is there, beside the one that leads. */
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
