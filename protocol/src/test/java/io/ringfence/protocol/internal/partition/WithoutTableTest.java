package io.ringfence.protocol.internal.partition;

import static io.ringfence.protocol.internal.partition.Tables.words;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.partition.HostingRules.Evidence;
import io.ringfence.protocol.internal.partition.HostingRules.Held;
import io.ringfence.protocol.internal.partition.HostingRules.Step;
import io.ringfence.protocol.internal.partition.ReadinessRules.State;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node runs, and when it is ready, while majorities are missing. */
class WithoutTableTest {
    @ParameterizedTest
    @CsvSource({
        "STORED, false, START_JOINER",
        "JOINER, false, NONE",
        "NOTHING, false, NONE",
        "STORED, true, START_FOUNDER",
        "JOINER, true, STOP"
    })
    void dataRunsAlsoIfTheRowShowsNoBootstrap(Held held, boolean current, Step step) {
        Row row = new Row(words("r1 r2 r3"), Optional.empty(), false, 0, 0);
        Optional<Evidence> evidence = Optional.of(new Evidence(current, Optional.empty()));

        assertThat(HostingRules.ALL.next(row, "r1", held, evidence)).isEqualTo(step);
    }

    /** The states are those of r1 to r3 in the first partition, and then in the second. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the table has no majority, READY READY UNFIT, READY READY UNFIT, false, true",
        "its replica of the table is behind, READY READY READY, READY READY READY, true, false",
        "one partition has no majority, READY READY UNFIT, WAITING UNFIT UNFIT, false, true",
        "no partition serves, WAITING UNFIT UNFIT, WAITING UNFIT UNFIT, false, false",
        "its replica is behind, READY READY READY, WAITING READY READY, false, false",
        "its replica has yet to find a leader, READY READY UNFIT, WAITING WAITING UNFIT, false,"
                + " false",
        "its replica is to blame, READY READY READY, UNFIT WAITING UNFIT, false, false"
    })
    void aNodeIsReadyUnlessARolloutHasToWaitForIt(
            String claim, String first, String second, boolean tableServes, boolean ready) {
        Placement table = Tables.of("- - -", "r1 r2 r3", "r1 r2 r3");
        ReadinessRules.States states =
                (node, p) ->
                        State.valueOf(
                                words(p == 0 ? first : second).get(table.hosts().indexOf(node)));

        assertThat(ReadinessRules.ALL.of(table, "r1", states, tableServes, false).ready())
                .as(claim)
                .isEqualTo(ready);
    }
}
