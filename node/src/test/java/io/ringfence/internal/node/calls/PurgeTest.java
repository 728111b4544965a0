package io.ringfence.internal.node.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PurgeTest {
    private static String reportAfter(String whyNot) {
        return PurgeWaits.report(new PartitionCalls.Answer<>(0, "r2", Optional.empty(), whyNot));
    }

    @Test
    void anErasureWaitsForABusyNodeButNotForOneOfAnEarlierRelease() {
        assertThat(
                        reportAfter(
                                "r2 did not answer in time; it may be busy, or run an earlier"
                                        + " release"))
                .startsWith("a report");
        assertThatThrownBy(() -> reportAfter("r2 runs an earlier release"))
                .hasMessage("r2 runs an earlier release: upgrade all nodes");
    }

    @Test
    void anErasureThatLeavesSomethingIsNotDone() {
        var report = new Purge.Report(List.of("a dead letter"), List.of("backups"), 1, 0);

        assertThat(Purge.erased(new Outcome.Done<>(report, EntryId.ZERO)))
                .isInstanceOf(Outcome.Unknown.class)
                .asString()
                .contains("a dead letter");
    }
}
