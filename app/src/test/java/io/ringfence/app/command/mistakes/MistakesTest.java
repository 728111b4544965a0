package io.ringfence.app.command.mistakes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An operator restores, repartitions or recovers accounts that pay each other, makes random
 * mistakes, and follows all advice: {@code -Dmistakes.seeds=100} for that many seeds, {@code
 * -Dseed=7} for one, {@code -Dseed=7,9} for some, and {@code -Dmistakes.print=true} for what the
 * operator types and reads.
 */
@Tag("ci")
@Order(1)
class MistakesTest {
    private static final String REPEAT =
            "mvn test -pl app -am -Dtest=MistakesTest -Dsurefire.failIfNoSpecifiedTests=false";

    /** Between them, the default seeds have every procedure, and both kinds of database. */
    static LongStream seeds() {
        String only = System.getProperty("seed");
        if (only != null) return Stream.of(only.split(",")).mapToLong(Long::parseLong);
        Long last = Long.getLong("mistakes.seeds");
        return last == null ? LongStream.of(49, 484, 510, 594) : LongStream.rangeClosed(1, last);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theGroupIsExactOrRefusesWithTheCause(long seed, @TempDir Path root)
            throws InterruptedException {
        Random random = Scenario.random(seed);
        Scenario scenario = Scenario.of(random);
        try (Site site = new Site(scenario, root)) {
            Run run = Run.of(scenario, random, site);
            run.operator().note("seed " + seed + ": " + scenario);
            try {
                if (scenario.procedure() == Scenario.Procedure.RECOVERY) {
                    new Recovery(run).carryOut();
                } else {
                    new Restore(run).carryOut();
                }
            } catch (AssertionError | RuntimeException | IOException e) {
                String report = "%s%n%s%nTo repeat it: %s -Dseed=%s";
                throw new AssertionError(
                        report.formatted(e, run.operator().transcript(), REPEAT, seed), e);
            }
        }
    }

    @Test
    void aDatabaseThatGoesBackIsALostDisk(@TempDir Path root) throws Exception {
        try (DatabaseFailover failover = new DatabaseFailover(root)) {
            failover.toAStandbyThatLags();
        }
    }

    @Test
    void aSynchronousFailoverOfAllReplicasNeedsNoOperator(@TempDir Path root) throws Exception {
        try (DatabaseFailover failover = new DatabaseFailover(root)) {
            failover.toASynchronousStandby();
        }
    }

    @Test
    void aSoleVoterWhoseDatabaseGoesBackSaysWhatToDo(@TempDir Path root) throws Exception {
        try (DatabaseFailover failover = new DatabaseFailover(root)) {
            failover.ofASoleVoter();
        }
    }

    @Test
    void nodesWhoseVolumesAreMissingCreateNoGroup(@TempDir Path root) throws InterruptedException {
        try (Site site = new Site(MissingVolumes.SCENARIO, root)) {
            new MissingVolumes(Run.of(MissingVolumes.SCENARIO, Scenario.random(1), site))
                    .carryOut();
        }
    }

    @Test
    void aCopyWithTheProductionSeedsStops(@TempDir Path root) throws InterruptedException {
        try (Site site = new Site(StagingCopy.SCENARIO, root)) {
            new StagingCopy(Run.of(StagingCopy.SCENARIO, Scenario.random(1), site)).carryOut();
        }
    }
}
