package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringfence.protocol.internal.simulation.SimulatedGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** State machines with one bug each. The check finds it, and names the violated property. */
class MachineCheckTest {
    /** The compiler must resolve the overloaded {@code of} for one of several constructors. */
    @Test
    void aCorrectStateMachinePasses() {
        MachineCheck.of(Several::new).commands(Scores::any).queries(Scores::any).seeds(1).run();
    }

    static Stream<Arguments> wrong() {
        return Stream.of(
                found(WrongMachines.ReadsTheClock::new, Property.CLOCKLESS),
                found(WrongMachines.ReadsTheClockFromVersion2::new, Property.CLOCKLESS),
                found(WrongMachines.ReadsTheClockInVersion1::new, Property.CLOCKLESS),
                found(WrongMachines.DrawsRandomNumbers::new, Property.REPEATABLE),
                found(WrongMachines.CountsInAField::new, Property.STATE_IS_ALL),
                found(WrongMachines.ChangesItsState::new, Property.STATE_IS_KEPT),
                found(
                        WrongMachines.ChangesItsStateThenThrows::new,
                        Property.EXCEPTIONS_CHANGE_NOTHING),
                found(WrongMachines.ChangesItsStateWhenAsked::new, Property.QUERIES_CHANGE_NOTHING),
                found(WrongMachines.ShufflesItsSnapshots::new, Property.SNAPSHOTS_ARE_STEADY),
                found(WrongMachines.SometimesReordersASnapshot::new, Property.SNAPSHOTS_ARE_STEADY),
                found(WrongMachines.LosesTheLastInSnapshots::new, Property.SNAPSHOTS_RESTORE),
                found(WrongMachines.LosesWhatItCannotCompare::new, Property.RESTORED_GOES_ON),
                found(WrongMachines.LosesTheCommandsPlayer::new, Property.COMMANDS_SURVIVE),
                found(WrongMachines.LosesTheRepliesPoints::new, Property.REPLIES_SURVIVE));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("wrong")
    void theViolatedPropertyIsNamed(
            MachineSource<Scores.State, Scores.Score, Scores.Total> machine, Property property) {
        assertThat(failure(machine, 10))
                .startsWith("does not hold: " + property + "\n")
                // All replicas run the same release here.
                .doesNotContain("version()");
    }

    static Stream<Arguments> jvmDependent() {
        return Stream.of(
                Arguments.of(source(WrongMachines.FollowsHashCodes::new), "hash codes"),
                Arguments.of(source(WrongMachines.FollowsSetOf::new), "Set.of"),
                Arguments.of(source(WrongMachines.KnowsItsLocale::new), "the locale ar-EG"),
                Arguments.of(source(WrongMachines.KnowsItsTimeZone::new), "the time zone"),
                Arguments.of(source(WrongMachines.KnowsItsCharset::new), "the default charset"));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("jvmDependent")
    @Tag("ci")
    void aDependencyOnTheJvmIsNamed(
            MachineSource<Scores.State, Scores.Score, Scores.Total> machine, String setting) {
        assertThat(failure(machine, 1))
                .startsWith("does not hold: " + Property.JVMS_AGREE + "\n")
                .contains(setting);
    }

    @Test
    void aFailureNamesTheEntryAndHowToReproduceIt() {
        long seed = 5;
        while (!replacesAppliedCommands(seed)) seed += 5;
        System.setProperty(MachineCheck.SEED, Long.toString(seed));
        try {
            assertThat(failure(WrongMachines.RemembersByIndex::new, 10))
                    .startsWith(
                            "does not hold: "
                                    + Property.REPLICAS_AGREE
                                    + "\n  seed "
                                    + seed
                                    + ", entry ")
                    .containsPattern("entry \\d+/\\d+, command \\d+\n  the reply differs\n")
                    .containsPattern("first: Total\\[player=\\w+, points=\\d+]")
                    .containsPattern("by r\\d: Total\\[player=\\w+, points=\\d+]")
                    .endsWith("replay: mvn test -Dtest=MachineCheckTest -Dringfence.seed=" + seed);
        } finally {
            System.clearProperty(MachineCheck.SEED);
        }
    }

    /** Whether a disaster recovery makes a replica apply two commands at one index. */
    private static boolean replacesAppliedCommands(long seed) {
        assertThat(seed).as("the seeds that were tried").isLessThan(1_000);
        Map<String, Long> commands = new HashMap<>();
        for (SimulatedGroup.Step step : SimulatedGroup.run(seed)) {
            if (!(step instanceof SimulatedGroup.Apply a) || a.command() == 0) continue;
            Long before = commands.put(a.replica() + "/" + a.at().index(), a.command());
            if (before != null && before != a.command()) return true;
        }
        return false;
    }

    private static final class Several extends Scores {
        Several() {}

        @SuppressWarnings("unused")
        Several(int points) {}
    }

    @Test
    void aSourceThatIsNotSerializableIsRejected() {
        Object captured = new Object();
        assertThatThrownBy(
                        () ->
                                MachineCheck.of(() -> captured == null ? null : new Scores())
                                        .commands(Scores::any)
                                        .seeds(1)
                                        .run())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a reference to a constructor or a static method");
    }

    private static String failure(
            MachineSource<Scores.State, Scores.Score, Scores.Total> machine, int seeds) {
        return catchThrowableOfType(
                        AssertionError.class,
                        () ->
                                MachineCheck.of(machine)
                                        .commands(Scores::any)
                                        .queries(Scores::any)
                                        .seeds(seeds)
                                        .run())
                .getMessage();
    }

    private static Arguments found(
            MachineSource<Scores.State, Scores.Score, Scores.Total> machine, Property property) {
        return Arguments.of(source(machine), property);
    }

    private static Named<MachineSource<Scores.State, Scores.Score, Scores.Total>> source(
            MachineSource<Scores.State, Scores.Score, Scores.Total> machine) {
        return Named.of(machine.machine().getClass().getSimpleName(), machine);
    }
}
