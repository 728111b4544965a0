package io.ringfence.protocol.internal.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ringfence.protocol.internal.replica.Mutant;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Exhausts each scenario under the real rules, and then finds the mutants that are listed with it.
 *
 * <p>The search cannot find {@link Mutant#TAKEN_OVER_BY_INDEX}: neither the replica's nor the
 * leader's rules call {@code mayTakeOver}, only the node's state machine does. {@code MutantTest}
 * finds it. Mutants of the replicated time and of the progress of rebuilds are left to the
 * simulator too, because the scenarios have no wrong clocks, and no deadlines.
 */
@Tag("release")
class ExhaustiveSearchTest {
    @TestFactory
    Stream<DynamicTest> scenarios() {
        return Stream.of(
                search(
                        Scenarios.oneTerm(),
                        Mutant.VOTE_NOT_DURABLE,
                        Mutant.VOTE_TWICE,
                        Mutant.SMALL_QUORUM),
                search(Scenarios.lateAndRepeated()),
                search(Scenarios.lateResponses()),
                search(Scenarios.threeCandidates()),
                search(Scenarios.repeatedInFailover()),
                search(Scenarios.failover()),
                search(Scenarios.slowLocalReplicas()),
                search(
                        Scenarios.slowLocalReplica(),
                        Mutant.ADOPT_HOME,
                        Mutant.HOME_COUNTED_UNASKED),
                search(
                        Scenarios.reads(),
                        Mutant.SERVE_UNFENCED,
                        Mutant.READ_UNCONFIRMED,
                        Mutant.READ_OLD_ROUND),
                search(
                        Scenarios.conflictingLogs(),
                        Mutant.ADOPT_LONGEST,
                        Mutant.COUNT_OLD_EPOCHS,
                        Mutant.NO_MATCH,
                        Mutant.LOG_OF_ANYBODY),
                search(
                        Scenarios.longerFollower(),
                        Mutant.MATCH_END_OF_LOG,
                        Mutant.COMMIT_UNMATCHED,
                        Mutant.MATCH_AT_OPENING),
                search(Scenarios.bootstrap(), Mutant.FOUND_BY_QUORUM, Mutant.STREAM_UNOPENED),
                search(Scenarios.partialBootstrap(), Mutant.FOUND_ACROSS_A_WIPE),
                search(Scenarios.lateBootstrap(), Mutant.FOUND_ANYHOW),
                search(Scenarios.lostDisk()),
                search(Scenarios.lostDiskInElection()),
                search(
                        Scenarios.staleRebuilder(),
                        Mutant.FENCE_OFF,
                        Mutant.PATIENTS_COUNT,
                        Mutant.PATIENTS_ACKNOWLEDGE,
                        Mutant.CURED_UNCOMMITTED),
                search(Scenarios.rebuildWithinATerm(), Mutant.VOTE_KEPT_ON_ADOPTION),
                search(Scenarios.readmission()),
                search(
                        Scenarios.oldDisk(),
                        Mutant.OLD_DISK_STAYS,
                        Mutant.OLD_INCARNATION_GRANTS,
                        Mutant.VOTER_BY_NAME,
                        Mutant.VOTERS_AS_COMMITTED),
                search(Scenarios.quarantines(), Mutant.DROPPED_FOR_ANYBODY),
                search(Scenarios.recoverGroup(), Mutant.ORIGIN_IGNORED),
                search(
                        Scenarios.shrinking(),
                        Mutant.NEW_MAJORITY_ALONE,
                        Mutant.CHANGES_SIDE_BY_SIDE,
                        Mutant.FINISHED_UNCONFIRMED,
                        Mutant.ELECTED_FROM_ABOVE),
                search(Scenarios.changeWithinATerm(), Mutant.VOTE_REPEATED_LATE),
                search(Scenarios.reverted(), Mutant.CHANGED_BEFORE_FENCE),
                search(Scenarios.changeAndLostDisk()),
                search(Scenarios.replacing()),
                search(Scenarios.growing(), Mutant.UNAWARE_REFUSES, Mutant.READ_BY_FORMER_VOTERS),
                search(Scenarios.rejoining(), Mutant.SUCCEEDED_BY_ITS_PAST),
                search(Scenarios.lateInvitation(), Mutant.JOINED_BY_LATE_WORD),
                search(
                        Scenarios.lease(),
                        Mutant.VOTE_NOT_HELD,
                        Mutant.LEASE_FROM_ANSWER,
                        Mutant.LEASE_BY_LAST_TICK),
                search(Scenarios.leaseAndRestarts(), Mutant.PROMISE_FORGOTTEN),
                search(Scenarios.leaseOfNewVoters(), Mutant.LEASE_OF_FORMER_VOTERS),
                search(
                        Scenarios.snapshots(),
                        Mutant.SNAPSHOT_TOO_HIGH,
                        Mutant.SNAPSHOT_TOO_LOW,
                        Mutant.SNAPSHOT_UNTIMED,
                        Mutant.SNAPSHOT_FORGETS_VOTERS,
                        Mutant.SNAPSHOT_FORGETS_SIZE),
                search(Scenarios.snapshotsBySize(), Mutant.POSITIONS_FROM_THE_BASE),
                search(
                        Scenarios.transfer(),
                        Mutant.SNAPSHOT_UNCHECKED,
                        Mutant.INSTALL_BELOW_COMMIT),
                search(Scenarios.divergence(), Mutant.DIVERGENCE_UNSEEN, Mutant.CONDEMNED_BY_ONE),
                search(Scenarios.transferAfterDivergence(), Mutant.RESYNCHRONISED_FROM_ANYBODY),
                search(
                        Scenarios.corruptSnapshots(),
                        Mutant.REMADE_UNCHECKED,
                        Mutant.SNAPSHOT_BEFORE_REMOVED));
    }

    private static DynamicTest search(Scenario scenario, Mutant... mutants) {
        return DynamicTest.dynamicTest(
                scenario.name,
                () -> {
                    exhaust(scenario);
                    for (Mutant mutant : mutants) find(scenario, mutant);
                });
    }

    private static void exhaust(Scenario scenario) {
        Search.Result result = Search.run(scenario, SafetyRules.ALL);
        result.violation().ifPresent(trace -> fail(trace));
        System.out.printf(
                Locale.ROOT,
                "%s: exhausted, %,d states, depth %d%n",
                scenario,
                result.states(),
                result.depth());
    }

    private static void find(Scenario scenario, Mutant mutant) {
        Search.Result result = Search.run(scenario, mutant.rules());
        assertThat(result.violation()).as("a violation by %s", mutant).isPresent();
        String trace = result.violation().orElseThrow();
        String property = trace.lines().findFirst().orElseThrow().replaceFirst(": \\[.*", "");
        System.out.printf(
                Locale.ROOT, "  %s after %,d states: %s%n", mutant, result.states(), property);
    }
}
