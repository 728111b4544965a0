package io.ringfence.internal.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LiveProcessesTest {
    private static final Address ADDRESS = new Address("akka", "test", "127.0.0.1", 25520);
    private static final UniqueAddress OLD = new UniqueAddress(ADDRESS, 1L);
    private static final UniqueAddress NEW = new UniqueAddress(ADDRESS, 2L);
    private static final Map<String, Reports.Signed> LAST = report(OLD, 1);

    private final LiveProcesses live = new LiveProcesses();

    private static Map<String, Reports.Signed> report(UniqueAddress by, long liveBytes) {
        NodeReport report = new NodeReport("", liveBytes, 0, 0, List.of(), 0, "");
        return Map.of("r1", new Reports.Signed(by, report));
    }

    @Test
    void onlyTheReportOfTheCurrentMemberCounts() {
        live.update(Map.of(NEW, "r1"), Map.of(), LAST);

        assertThat(live.outdated(LAST)).containsExactly("r1");
        assertThat(live.outdated(report(NEW, 1))).isEmpty();
    }

    @Test
    void noReportCountsWhileTwoMembersHaveOneName() {
        live.update(Map.of(OLD, "r1", NEW, "r1"), Map.of(), LAST);

        assertThat(live.outdated(LAST)).containsExactly("r1");
    }

    @Test
    void aProcessThatHasExitedDoesNotCountWhenAnotherListensAtItsAddress() {
        live.update(Map.of(), Map.of(OLD, "r1"), LAST);
        live.update(Map.of(OLD, "r1"), Map.of(), LAST);

        assertThat(live.outdated(LAST)).containsExactly("r1");
        assertThat(live.outdated(report(OLD, 2))).as("it has reported again").isEmpty();
    }
}
