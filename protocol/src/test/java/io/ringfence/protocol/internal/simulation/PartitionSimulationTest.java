package io.ringfence.protocol.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.partition.PartitionMutant;
import io.ringfence.protocol.internal.simulation.SimPartitions.Size;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@link PartitionSimulation}: one seed for each 20 of {@code -Dseeds}, or {@code -Dseed=7}.
 */
@Tag("ci")
class PartitionSimulationTest {
    private static final long ONLY = Long.getLong("seed", 0);
    private static final long SEEDS = Math.max(1, Long.getLong("seeds", 300) / 20);

    /** The number of seeds that reach all events. */
    private static final int MANY = 15;

    private static final int SEEDS_FOR_A_MUTANT = 300;

    @Test
    void everyPropertyHoldsWithPartitions() {
        Map<String, Long> counts = new TreeMap<>();
        for (long seed = Math.max(1, ONLY); seed <= (ONLY > 0 ? ONLY : SEEDS); seed++) {
            SimChance draws = new SimChance(seed);
            run(seed, draws, Size.drawn(draws))
                    .forEach((event, times) -> counts.merge(event, times, Long::sum));
        }
        if (ONLY > 0 || SEEDS < MANY) return;
        assertThat(counts)
                .containsKeys(
                        "messages",
                        "messages to the own partition",
                        "parked messages decided",
                        "held messages decided",
                        "messages that passed held ones",
                        "messages held behind a parked one",
                        "messages that passed a parked one of another sender",
                        "messages held during a failover",
                        "messages held during a move",
                        "rollouts stalled",
                        "StartMove",
                        "Withdraw",
                        "Demote",
                        "replicas deleted",
                        "leaders moved",
                        "majorities checked",
                        "partitions recovered",
                        "frozen groups drained",
                        "gaps");
    }

    @Test
    void manyPartitionsMoveBetweenManyNodes() {
        long seed = Math.max(1, ONLY);
        SimChance draws = with(seed, "calm start", "zones", "drains");
        Size size =
                new Size(5, Integer.getInteger("nodes", 12), Integer.getInteger("partitions", 16));
        assertThat(run(seed, draws, size)).containsKeys("messages", "replicas deleted");
    }

    private static Map<String, Long> run(long seed, SimChance draws, Size size) {
        PartitionSimulation simulation = new PartitionSimulation(PartitionMutant.NONE, draws, size);
        try {
            return simulation.run();
        } catch (RuntimeException e) {
            String report =
                    """
                    seed %d, at %d ms: %s
                    features: %s, %s
                    replay: mvn -pl api,protocol test -Dtest=PartitionSimulationTest -Dseed=%d\
                    """;
            throw new AssertionError(
                    report.formatted(seed, simulation.millis(), e.getMessage(), size, draws, seed),
                    e);
        }
    }

    /** The search starts with the seed that found the mutant last. */
    @ParameterizedTest
    @CsvSource({
        "UNCOMMITTED_RESPONSE, 3, only a recovery leaves a gap",
        "GAPS_NOT_PROBED, 5, the partitions agree on their messages",
        "REPLIES_THROTTLED, 1, accepted messages drain",
        "FULL_FOR_MESSAGES, 1, accepted messages drain",
        "FREEZE_IGNORED, 1, a frozen partition starts nothing",
        "MESSAGES_FROZEN, 4, accepted messages drain",
        "NEVER_HELD, 1, a held message delays no other key",
        "HELD_OVERTAKEN, 1, the messages of a key are decided once and in order",
        "HELD_IN_ANY_ORDER, 8, the messages of a key are decided once and in order",
        "PARKED_OVERTAKEN, 10, no message passes a parked one between the same keys",
        "PAIRS_UNKNOWN, 2, a parked message delays no other sender",
        "DELETION_BY_THE_TABLE, 12, no voter's replica is deleted",
        "BOOTSTRAP_BY_A_STALE_TABLE, 1, one leader an epoch",
        "DATA_AWAITS_THE_TABLE, 5, a partition with a majority serves",
        "INITIAL_VOTERS_STAY, 2, the loss of one of three zones leaves the table a majority",
        "READINESS_AWAITS_THE_TABLE, 5, a node whose requests would succeed takes traffic",
        "READINESS_AWAITS_ALL, 2, a node whose requests would succeed takes traffic"
    })
    void theSimulatorFindsEachMutant(PartitionMutant mutant, long known, String property) {
        long seed = known;
        while (!violation(mutant, draws(mutant, seed)).startsWith(property)) {
            assertThat(++seed)
                    .as("the seeds tried for %s", mutant)
                    .isLessThan(known + SEEDS_FOR_A_MUTANT);
        }
        if (seed == known) return;
        // The violation must be due to the mutant.
        assertThat(violation(PartitionMutant.NONE, draws(mutant, seed))).isEmpty();
        System.out.println("To skip the search, give " + mutant + " the seed " + seed);
    }

    /** To shorten the search, every run has the features that its mutant needs. */
    private static SimChance draws(PartitionMutant mutant, long seed) {
        return switch (mutant) {
            case NONE -> with(seed);
            case UNCOMMITTED_RESPONSE -> with(seed, "calm start", "usurper");
            case GAPS_NOT_PROBED -> with(seed, "late recovery");
            case REPLIES_THROTTLED -> with(seed, "calm start");
            case FULL_FOR_MESSAGES -> with(seed, "full of messages");
            case FREEZE_IGNORED, MESSAGES_FROZEN -> with(seed, "freeze");
            case NEVER_HELD, HELD_OVERTAKEN, HELD_IN_ANY_ORDER ->
                    with(seed, "calm start", SimRollout.FEATURE, "stalled rollout")
                            .with(SimRollout.PAIRS, false);
            case PARKED_OVERTAKEN, PAIRS_UNKNOWN ->
                    with(seed, "calm start", SimRollout.FEATURE, SimRollout.PAIRS);
            case DELETION_BY_THE_TABLE -> with(seed, "calm start", "drains");
            case BOOTSTRAP_BY_A_STALE_TABLE ->
                    with(seed, "one initial node", "stale table").with("snapshots", false);
            case INITIAL_VOTERS_STAY -> with(seed, "zones", "lost zone", "four initial nodes");
            case DATA_AWAITS_THE_TABLE, READINESS_AWAITS_THE_TABLE, READINESS_AWAITS_ALL ->
                    with(seed, "calm start", "early blackout", "four initial nodes");
        };
    }

    private static SimChance with(long seed, String... features) {
        SimChance draws = new SimChance(seed).with(SimRollout.FEATURE, false);
        draws.with(SimStoredTimers.FEATURE, false);
        for (String each : features) draws.with(each, true);
        return draws;
    }

    /** The property that the run violates; empty if there is none. */
    private static String violation(PartitionMutant mutant, SimChance draws) {
        try {
            new PartitionSimulation(mutant, draws, Size.drawn(draws)).run();
            return "";
        } catch (PropertyViolation e) {
            return e.property();
        }
    }
}
