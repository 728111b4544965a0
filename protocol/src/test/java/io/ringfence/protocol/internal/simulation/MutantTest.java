package io.ringfence.protocol.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.partition.PartitionMutant;
import io.ringfence.protocol.internal.replica.Mutant;
import io.ringfence.protocol.internal.replica.OutboxSafetyRules;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.replica.SnapshotSafetyRules;
import io.ringfence.protocol.internal.replica.TimerSafetyRules;
import io.ringfence.protocol.internal.values.Invariants;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each safety rule is switched off in turn, and the simulator must find a violation. */
@DisplayName("F20 The simulator finds a violation when any one safety rule is disabled")
@Tag("ci")
class MutantTest {
    private static final int SEEDS_MAX = 5_000;
    private static final String KNOWN = "mutant-seeds.properties";

    /**
     * Random seeds find these only after very many runs, so each has a script of its shortest
     * schedule in {@code testdata/mutants} instead.
     */
    static final Set<Mutant> SCRIPTED =
            EnumSet.of(
                    Mutant.COUNT_OLD_EPOCHS,
                    Mutant.VOTE_REPEATED_LATE,
                    Mutant.FOUND_ACROSS_A_WIPE,
                    Mutant.MATCH_END_OF_LOG,
                    Mutant.LOG_OF_ANYBODY,
                    Mutant.CURED_UNCOMMITTED,
                    Mutant.PATIENTS_COUNT,
                    Mutant.PATIENTS_ACKNOWLEDGE,
                    Mutant.OLD_INCARNATION_GRANTS,
                    Mutant.VOTE_KEPT_ON_ADOPTION,
                    Mutant.REMADE_UNCHECKED,
                    Mutant.NEW_MAJORITY_ALONE,
                    Mutant.FINISHED_UNCONFIRMED,
                    Mutant.CHANGED_BEFORE_FENCE,
                    Mutant.CHANGES_SIDE_BY_SIDE,
                    Mutant.JOINED_BY_LATE_WORD,
                    Mutant.READ_BY_FORMER_VOTERS,
                    Mutant.LEASE_OF_FORMER_VOTERS,
                    Mutant.LEASE_FROM_ANSWER,
                    Mutant.LEASE_BY_LAST_TICK);

    /** Only runs with membership changes can find these. */
    static final Set<Mutant> OF_MEMBERS =
            EnumSet.range(Mutant.NEW_MAJORITY_ALONE, Mutant.LEASE_OF_FORMER_VOTERS);

    /** Only runs with lease reads can find these. */
    private static final Set<Mutant> OF_LEASES =
            EnumSet.range(Mutant.VOTE_NOT_HELD, Mutant.LEASE_BY_LAST_TICK);

    /** Only runs with full heaps can find these. */
    private static final Set<Mutant> OF_HEAPS =
            EnumSet.range(Mutant.GROWTH_ADMITTED, Mutant.RETRY_REJECTED_AS_FULL);

    /** Only runs with stored timers can find these. */
    private static final Set<Mutant> OF_TIMERS =
            EnumSet.range(Mutant.HORIZON_IGNORED, Mutant.OWN_TIMERS_REVERSED);

    private static final Set<Mutant> OF_TIMERS_BY_KEY =
            EnumSet.range(Mutant.OTHER_TIMERS_AWAITED, Mutant.OWN_TIMERS_REVERSED);

    /** Only runs with limited logs can find these. */
    private static final Set<Mutant> OF_LOGS =
            EnumSet.range(Mutant.LOG_UNLIMITED, Mutant.TRANSFER_NOT_AWAITED);

    /** Only runs with segments can find these. They also have purges. */
    private static final Set<Mutant> OF_SEGMENTS =
            EnumSet.range(Mutant.RATIO_FIXED, Mutant.SEGMENTS_IN_TRANSFER_REMOVED);

    /** Only runs with releases can find these. */
    private static final Set<Mutant> OF_RELEASES =
            EnumSet.range(Mutant.ACTIVE_SHAPE_IGNORED, Mutant.OPERATOR_NOT_AWAITED);

    /** Only runs with a feed can find these. */
    private static final Set<Mutant> OF_FEEDS =
            EnumSet.of(Mutant.REWIND_UNSEEN, Mutant.REPEAT_DECIDED);

    static Stream<Mutant> foundByChance() {
        return EnumSet.complementOf(EnumSet.copyOf(SCRIPTED)).stream();
    }

    @ParameterizedTest
    @MethodSource("foundByChance")
    void theSimulatorFindsEachMutant(Mutant mutant) throws IOException {
        if (finds(mutant, knownSeed(mutant))) return;
        long seed = 1;
        while (!finds(mutant, seed)) {
            assertThat(++seed).as("the seeds tried for %s", mutant).isLessThanOrEqualTo(SEEDS_MAX);
        }
        // The violation must be due to the mutant.
        new Simulation(SafetyRules.ALL, draws(mutant, seed)).run();
        System.out.println("To skip the search, write into " + KNOWN + ": " + mutant + "=" + seed);
    }

    /** To shorten the search, every run has the features that its mutant needs. */
    private static SimChance draws(Mutant mutant, long seed) {
        // No mutant needs demotions, which take the place of other changes.
        SimChance draws = new SimChance(seed).with("demotions", false);
        if (OF_MEMBERS.contains(mutant)) draws.with("joiners", true).with("lost disk", true);
        if (OF_LOGS.contains(mutant)) draws.with("snapshots", true).with("log limits", true);
        if (OF_LEASES.contains(mutant)) {
            draws.with("read leases", true).with("restart of the others", true);
            draws.with("one voter", false);
        }
        draws.with("slow snapshots", mutant == Mutant.PACE_IGNORED).with("files", false);
        draws.with(SimLogLimits.HALF_CONNECTED, mutant == Mutant.UNRESPONSIVE_IS_DOWN);
        draws.with(SimPurges.FEATURE, mutant == Mutant.PURGED_ENTRIES_KEPT);
        if (OF_SEGMENTS.contains(mutant)) draws.with(SimPurges.FEATURE, true);
        draws.with(SimOldLog.FEATURE, mutant == Mutant.OLD_FORMAT_RUNS);
        draws.with("wrong rates", mutant == Mutant.RATE_BY_THE_LEADER);
        if (mutant == Mutant.VOTER_BY_NAME) draws.with(SimSettings.NEWEST_FORMAT, true);
        if (mutant == Mutant.HELD_AGAIN) draws.with("holds", true);
        if (mutant == Mutant.ERRORS_UNLIMITED) draws.with("effects", true);
        draws.with(SimStoredTimers.FEATURE, OF_TIMERS.contains(mutant));
        draws.with(SimTimerOwners.FEATURE, OF_TIMERS_BY_KEY.contains(mutant));
        if (OF_TIMERS.contains(mutant)) draws.with("effects", true);
        if (OF_HEAPS.contains(mutant)) draws.with("full heaps", true);
        if (mutant == Mutant.UPDATES_FILL_THE_DISK) {
            draws.with("full disks", true).with("decisions", true);
        }

        draws.with(SimFeed.FEATURE, OF_FEEDS.contains(mutant));
        if (OF_FEEDS.contains(mutant)) {
            draws.with("decisions", true).with(SimSettings.NEWEST_FORMAT, true);
        }
        draws.with("releases", OF_RELEASES.contains(mutant));
        draws.with("entities", mutant == Mutant.ROLLBACK_ACTIVATED);
        draws.with(SimReleases.MARKS, mutant == Mutant.MARKS_IGNORED);
        if (OF_RELEASES.contains(mutant)) draws.with("decisions", true);
        return draws;
    }

    private static long knownSeed(Mutant mutant) throws IOException {
        Properties seeds = new Properties();
        try (InputStream file = MutantTest.class.getResourceAsStream("/" + KNOWN)) {
            seeds.load(file);
        }
        return Long.parseLong(seeds.getProperty(mutant.name(), "1"));
    }

    @Test
    void everyRuleHasAMutant() {
        Set<String> switchedOff = new TreeSet<>();
        for (Mutant mutant : Mutant.values()) switchedOff.addAll(rules(mutant.rules().getClass()));
        for (PartitionMutant mutant : PartitionMutant.values()) {
            if (mutant.safety().getClass().isAnonymousClass()) {
                switchedOff.addAll(rules(mutant.safety().getClass()));
            }
        }
        assertThat(switchedOff)
                .containsAll(rules(SafetyRules.class))
                .containsAll(rules(OutboxSafetyRules.class))
                .containsAll(rules(TimerSafetyRules.class))
                .containsAll(rules(SnapshotSafetyRules.class));
    }

    private static List<String> rules(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods())
                .filter(method -> !Modifier.isPrivate(method.getModifiers()))
                .map(Method::getName)
                .filter(name -> !name.startsWith("lambda$"))
                .toList();
    }

    private static boolean finds(Mutant mutant, long seed) {
        try {
            new Simulation(mutant.rules(), draws(mutant, seed)).run();
            return false;
        } catch (PropertyViolation | Invariants.Violation e) {
            return true;
        } catch (NoSuchElementException | NullPointerException e) {
            // Code that relies on the disabled rule has thrown, which is not a property violation.
            return false;
        }
    }
}
