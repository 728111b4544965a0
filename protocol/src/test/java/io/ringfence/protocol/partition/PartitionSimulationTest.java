package io.ringfence.protocol.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.partition.SimWorld.Rules;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link PartitionSimulation}: one seed for each 100 of {@code -Dseeds}, or {@code -Dseed=7}.
 */
@Tag("ci")
class PartitionSimulationTest {
    private static final long ONLY = Long.getLong("seed", 0);
    private static final long SEEDS = Math.max(1, Long.getLong("seeds", 0) / 100);

    /** A mutant is normally found by the first seed. */
    private static final int SEEDS_FOR_A_MUTANT = 10;

    private static SortedMap<String, Long> run(long seed, Rules rules) {
        try {
            return new PartitionSimulation(seed, rules).run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(e.getMessage() + "; replay with -Dseed=" + seed, e);
        }
    }

    @Test
    void partitionsMoveAndSendMessagesUnderAllFaults() {
        Map<String, Long> all = new TreeMap<>();
        for (long seed = Math.max(1, ONLY); seed <= (ONLY > 0 ? ONLY : SEEDS); seed++) {
            run(seed, Rules.REAL).forEach((event, count) -> all.merge(event, count, Long::sum));
        }
        assertThat(all)
                .containsKeys(
                        "messages", "StartMove", "replicas deleted", "leaders moved", "crashes");
    }

    private static void assertFound(Rules mutant, String property) {
        assertThatThrownBy(
                        () ->
                                LongStream.rangeClosed(1, SEEDS_FOR_A_MUTANT)
                                        .forEach(seed -> run(seed, mutant)))
                .hasMessageStartingWith(property);
    }

    @Test
    void itFindsAResponseBeforeTheCommit() {
        assertFound(new Rules(HostingRules.ALL, true), SimBook.ONCE);
    }

    @Test
    void itFindsADeletionOnTheWordOfTheTableAlone() {
        HostingRules early =
                new HostingRules() {
                    @Override
                    boolean mayDelete(String node, Evidence evidence) {
                        return evidence.current();
                    }
                };
        assertFound(new Rules(early, false), SimBook.KEPT);
    }

    @Test
    void itFindsABootstrapByAStaleTable() {
        HostingRules stale =
                new HostingRules() {
                    @Override
                    boolean mayBootstrap(Optional<Evidence> evidence) {
                        return true;
                    }
                };
        assertFound(new Rules(stale, false), SimBook.FOUNDED);
    }
}
