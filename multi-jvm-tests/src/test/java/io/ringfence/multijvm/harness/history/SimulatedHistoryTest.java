package io.ringfence.multijvm.harness.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Generated linearizable histories, and forgeries of them. */
@DisplayName("C5 the checker of histories")
@Tag("ci")
class SimulatedHistoryTest {
    private static final int SEEDS = 300;
    private static final int CLIENTS = 6;
    private static final int OPERATIONS = 200;
    private static final Checker CHECKER = Checker.create();

    @Test
    void everyLinearizableHistoryPasses() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(CHECKER.check(history(seed)))
                    .as("seed %d", seed)
                    .isEqualTo(new Verdict.Linearizable());
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyForgedHistoryIsFound(Forgery forgery) {
        long forged = LongStream.rangeClosed(1, SEEDS).filter(s -> isFound(forgery, s)).count();
        assertThat(forged).as("histories that could be forged").isGreaterThan(SEEDS / 2);
    }

    /** False if the history has no operation that suits the forgery. */
    private static boolean isFound(Forgery forgery, long seed) {
        Optional<List<Operation>> wrong = forgery.of(history(seed));
        wrong.ifPresent(
                operations ->
                        assertThat(CHECKER.search(operations))
                                .as("seed %d", seed)
                                .isInstanceOf(Verdict.Violation.class));
        return wrong.isPresent();
    }

    @Test
    void aLongHistoryIsChecked() {
        List<Operation> right = SimulatedClients.run(7, 12, 3_000);
        assertThat(CHECKER.check(right)).isEqualTo(new Verdict.Linearizable());
        List<Operation> wrong = Forgery.STALE_READ.of(right).orElseThrow();
        assertThat(CHECKER.check(wrong)).isInstanceOf(Verdict.Violation.class);
    }

    private static List<Operation> history(long seed) {
        return SimulatedClients.run(seed, CLIENTS, OPERATIONS);
    }
}
