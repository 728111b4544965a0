package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Checker;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Operation;
import io.ringfence.multijvm.harness.history.Result;
import io.ringfence.multijvm.harness.history.Verdict;
import io.ringfence.multijvm.machines.ShopRelease.Kind;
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
        ShopRelease release = ShopRelease.of(Kind.EVENTS_ONE);
        try (ShopCluster cluster = ShopCluster.start("shop-faults", release);
                ShopCounters counters = ShopCounters.start(cluster, 8)) {
            counters.awaitMore(ANSWERS);
            String killed = cluster.awaitLeader();
            cluster.node(killed).place().kill();
            cluster.awaitLeaderOtherThan(killed);
            counters.awaitMore(ANSWERS);
            cluster.begin(killed, release);
            cluster.awaitBack();

            cluster.node(cluster.awaitLeader()).place().database().kill();
            counters.awaitMore(ANSWERS);
            cluster.awaitBack();

            String lost = cluster.awaitLeader();
            cluster.node(lost).place().database().kill();
            cluster.node(lost).place().kill();
            cluster.awaitLeaderOtherThan(lost);
            counters.awaitMore(ANSWERS);
            cluster.begin(lost, release);
            cluster.awaitBack();
            counters.awaitMore(ANSWERS);

            History history = counters.stop();
            cluster.awaitEqual();
            Report.line("decisions under faults: %s", history.summary());
            history.verify(Checker.create(), WRONG);
            assertDetectsForgery(history);
        }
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
