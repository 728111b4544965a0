package io.ringfence.protocol.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.replica.Mutant;
import io.ringfence.protocol.internal.replica.SafetyRules;
import org.junit.jupiter.api.Test;

/** The smallest bounds of the search. {@link ExhaustiveSearchTest} has all of them. */
class SearchTest {
    @Test
    void noOrderOfMessagesLosesAWriteInAFailover() {
        Search.Result result = Search.run(Scenarios.slowLocalReplica(), SafetyRules.ALL);
        assertThat(result.violation()).isEmpty();
        assertThat(result.states()).isGreaterThan(1_000);
    }

    @Test
    void aViolationComesWithAShortestTrace() {
        Search.Result result =
                Search.run(Scenarios.staleRebuilder(), Mutant.PATIENTS_ACKNOWLEDGE.rules());
        String trace = result.violation().orElseThrow();
        assertThat(trace.lines().filter(line -> line.matches("\\d+\\..*"))).hasSize(5);
        assertThat(trace)
                .contains("a client writes on r1", "loses its disk", "OpenStream")
                .containsPattern("VIOLATION committed entries never change.*$");
    }
}
