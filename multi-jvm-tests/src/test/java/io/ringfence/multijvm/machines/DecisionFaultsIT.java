package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Checker;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Operation;
import io.ringfence.multijvm.harness.history.Result;
import io.ringfence.multijvm.harness.history.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults of a leader that decides on speculative state, ahead of the commit. */
@Tag("release")
class DecisionFaultsIT {
    private static final Path WRONG = Path.of("target", "histories", "DecisionFaultsIT.txt");
    private static final int ANSWERS = 200;

    @Test
    @DisplayName(
            "E7 leaders and their databases are killed while they decide: no client sees"
                    + " uncommitted state, and the history is linearizable")
    void noClientSeesUncommittedState() throws IOException {
        Application shop = ShopRelease.EVENTS_ONE.compile("faults");
        ClusterPlan plan = ClusterPlan.three("shop-faults").patient();
        try (TestCluster cluster = TestCluster.start(plan, shop, shop, shop);
                ShopCounters counters = new ShopCounters(cluster, 8)) {
            counters.awaitMore(ANSWERS);
            killAndRestart(cluster, cluster.awaitLeaderNode(), shop, counters);

            Node withoutDatabase = cluster.awaitLeaderNode();
            withoutDatabase.database().kill();
            counters.awaitMore(ANSWERS);
            cluster.awaitBack(withoutDatabase.replica(), TestCluster.FORMING);

            Node lost = cluster.awaitLeaderNode();
            lost.database().kill();
            killAndRestart(cluster, lost, shop, counters);
            counters.awaitMore(ANSWERS);

            History history = counters.stop();
            new Shops(cluster).awaitEqual();
            Report.line("decisions under faults: %s", history.summary());
            history.verify(Checker.create(), WRONG);
            assertDetectsForgery(history);
        }
    }

    private static void killAndRestart(
            TestCluster cluster, Node leader, Application shop, ShopCounters counters) {
        leader.kill();
        cluster.awaitLeaderNode();
        counters.awaitMore(ANSWERS);
        cluster.start(leader.replica(), shop);
        cluster.awaitBack(leader.replica(), TestCluster.FORMING);
    }

    /** Asserts that the check fails for a response from an uncommitted decision. */
    private static void assertDetectsForgery(History history) {
        Operation read =
                history.operations().stream()
                        .filter(o -> o.call() instanceof Call.Read && !o.isOpen())
                        .skip(ANSWERS / 4)
                        .findFirst()
                        .orElseThrow();
        long total = ((Result.Total) read.result()).total();
        History forged = history.with(read, new Result.Total(total + 100));
        assertThat(Checker.create().check(forged.byKey().get(read.key())))
                .isInstanceOf(Verdict.Violation.class);
    }
}
