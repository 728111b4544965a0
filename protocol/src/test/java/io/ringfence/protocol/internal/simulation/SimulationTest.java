package io.ringfence.protocol.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.internal.replica.Mutant;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Invariants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the deterministic simulation: {@code -Dseeds=10000} for that many seeds, {@code -Dseed=7}
 * for one. A failure prints the seed, the time, the property and the command that replays it, and
 * writes its steps as a script.
 */
class SimulationTest {
    private static final int SCRIPT_TAIL = 60;
    private static final long ONLY = Long.getLong("seed", 0);
    private static final long SEEDS = Long.getLong("seeds", 25);

    /** The number of seeds needed to judge how often rare events happen. */
    private static final int MANY = 300;

    /** Runs in which nothing happens prove nothing. How often 100 runs must see each event. */
    private static final Map<String, Integer> USUAL =
            Map.ofEntries(
                    Map.entry("entries committed", 1_000),
                    Map.entry("writes done", 500),
                    Map.entry("reads by lease", 500),
                    Map.entry("snapshots installed", 50),
                    Map.entry("stamps compared with real time", 500),
                    Map.entry("leases granted again", 100),
                    Map.entry("steps recorded", 20),
                    Map.entry("outages", 20),
                    Map.entry("decisions made", 500),
                    Map.entry("decisions refused", 100),
                    Map.entry("states taken over", 100),
                    Map.entry("timers fired", 50),
                    Map.entry("events acknowledged", 50),
                    Map.entry("releases activated", 10),
                    Map.entry("cores checked", 40));

    /** The same for the events that only many seeds are sure to reach. */
    private static final Map<String, Integer> RARE =
            Map.ofEntries(
                    Map.entry("timestamps from reservations", 100),
                    Map.entry("membership changes", 100),
                    Map.entry("feed events delivered", 200),
                    Map.entry("feed events delivered again", 20),
                    Map.entry("feed requests TAKE", 50),
                    Map.entry("feed requests REMOVE", 3),
                    Map.entry("feeds started with events in the heap", 1),
                    Map.entry("reads of feed segments", 100),
                    Map.entry("commands of consumers", 20),
                    Map.entry("kept events expired", 20),
                    Map.entry("kept events of late consumers", 10),
                    Map.entry("timers postponed", 25),
                    Map.entry("stored timers due", 50),
                    Map.entry("reads of stored timers", 25),
                    Map.entry("requests that awaited an upgrade", 20),
                    Map.entry("rollbacks", 10),
                    Map.entry("purges", 10),
                    Map.entry("old logs", 5),
                    Map.entry("active releases rolled back", 2),
                    Map.entry("releases refused", 5),
                    Map.entry("commands rejected by a full group", 100),
                    Map.entry("commands taken by a full group", 100),
                    Map.entry("retries in a full group", 2),
                    Map.entry("timers postponed by a full group", 2),
                    Map.entry("events acknowledged again", 10),
                    Map.entry("dead letters", 10),
                    Map.entry("dead letters retried", 2),
                    Map.entry("session commands answered", 10),
                    Map.entry("session commands repeated", 10),
                    Map.entry("sessions expired", 10),
                    Map.entry("sessions closed", 10),
                    Map.entry("idle times", 5),
                    Map.entry("pauses of all nodes", 5),
                    Map.entry("suspends of all nodes", 5),
                    Map.entry("clocks set wrong", 10),
                    Map.entry("clocks corrected", 2),
                    Map.entry("wrong rates outvoted", 5),
                    Map.entry("steps of all clocks", 10),
                    Map.entry("groups recovered", 10),
                    Map.entry("replicas quarantined", 10),
                    Map.entry("sources of snapshots lost", 3),
                    Map.entry("logs filled", 3),
                    Map.entry("writes paced", 3),
                    Map.entry("reads failed", 10),
                    Map.entry("snapshots of one voter failed", 3),
                    Map.entry("half-connected leaders without room", 3),
                    Map.entry("slow transfers completed", 3),
                    Map.entry("chunks of segments reused", 100),
                    Map.entry("snapshots refused", 2),
                    Map.entry("wrong states repaired", 2),
                    Map.entry("replicas that stayed out", 2),
                    Map.entry("wrong states copied", 1),
                    Map.entry("dead voters replaced", 1),
                    Map.entry("recoveries interrupted", 1),
                    Map.entry("losses of all disks", 1),
                    Map.entry("blackouts with a quorum", 1),
                    Map.entry("blackouts without a quorum", 1));

    @Test
    @Tag("seeded")
    @DisplayName(
            "F19 C1 L18 M11 M16 E7 G11, timers T6, outbox O3: every property holds under any"
                    + " faults, and a healed majority makes progress")
    void everyPropertyHoldsInEveryWorld() throws IOException {
        if (ONLY > 0) {
            run(ONLY);
            return;
        }
        SortedMap<String, Long> counts = new TreeMap<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            run(seed).forEach((event, times) -> counts.merge(event, times, Long::sum));
            if (seed % 500 == 0) System.out.println(seed + " of " + SEEDS + " seeds");
        }
        counts.forEach((event, times) -> System.out.printf(Locale.ROOT, "%9d %s%n", times, event));
        assertReached(counts, USUAL);
        if (SEEDS < MANY) return;
        assertReached(counts, RARE);
        for (SimFailover.Fault fault : SimFailover.Fault.values()) {
            assertThat(counts).containsKey("failovers after " + fault);
        }
    }

    private static void assertReached(Map<String, Long> counts, Map<String, Integer> perHundred) {
        perHundred.forEach(
                (event, least) ->
                        assertThat(100 * counts.getOrDefault(event, 0L))
                                .as("100 times the count of \"%s\"", event)
                                .isGreaterThanOrEqualTo(least * SEEDS));
    }

    @Test
    void everyTwoFeaturesMeetInTheSeedsOfTheCi() {
        List<Map<String, Boolean>> runs = new ArrayList<>();
        for (long seed = 1; seed <= MANY; seed++) {
            runs.add(new Simulation(SafetyRules.ALL, seed).draws().features());
        }
        for (String one : runs.get(0).keySet()) {
            for (String other : runs.get(0).keySet()) {
                assertThat(runs.stream().anyMatch(run -> run.get(one) && run.get(other)))
                        .as("a run with %s and %s", one, other)
                        .isTrue();
            }
        }
    }

    @Test
    @DisplayName("outbox O3: a delivery before the commit is found")
    void anEarlyDeliveryIsFound() {
        assertFound(
                SimEffects.COMMITTED,
                world -> world.ledger().decisions().effects().deliverAtOnce());
    }

    @Test
    void anAcknowledgementThatTakesUndeliveredEventsAlongIsFound() {
        assertFound(
                SimDeadLetters.KEPT,
                w -> w.ledger().decisions().effects().deadLetters().acknowledgeAllBefore());
    }

    @Test
    void aGapThatIsMissedOrImaginedIsFound() {
        assertFound(
                SimReadModel.NOTICED, w -> w.ledger().decisions().effects().forgetWhatWasWritten());
        assertFound(SimReadModel.REAL, w -> w.ledger().decisions().effects().countSkipsAsWritten());
    }

    @Test
    @DisplayName("E7 a decision that is answered before its commit is found")
    void anEarlyAnswerIsFound() {
        assertFound("what is answered is committed", w -> w.clients().respondBeforeCommit());
    }

    @Test
    void aFailedReadThatIsTakenForARefusalIsFound() {
        assertFound(SimReads.NO_ENTRY, w -> w.ledger().decisions().reads().refuseOnFailure());
    }

    @Test
    void aLeaderThatLogsOnlyWhatItsNodeDeclaresIsFound() {
        assertFound(
                FeedLedger.KEPT,
                true,
                w -> w.ledger().decisions().consumers().logOnlyWhatIsDeclared());
    }

    @Test
    void aFloorThatFollowsTheFastestConsumerIsFound() {
        assertFound(
                FeedLedger.KEPT,
                true,
                w -> w.ledger().decisions().consumers().records().followFastestConsumer());
    }

    private static void assertFound(String property, Consumer<SimCluster> bug) {
        assertFound(property, false, bug);
    }

    private static void assertFound(String property, boolean feed, Consumer<SimCluster> bug) {
        assertThatThrownBy(
                        () -> {
                            for (long seed = 1; seed <= 10; seed++) {
                                SimChance draws = new SimChance(seed).with("effects", true);
                                draws.with(SimFeed.FEATURE, feed);
                                if (feed) draws.with(SimSettings.NEWEST_FORMAT, true);
                                Simulation simulation = new Simulation(SafetyRules.ALL, draws);
                                bug.accept(simulation.world());
                                simulation.run();
                            }
                        })
                .isInstanceOf(PropertyViolation.class)
                .hasMessageContaining(property);
    }

    @Test
    void theSameSeedIsTheSameRun() {
        List<String> one = trace(5);
        assertThat(one).hasSizeGreaterThan(1_000).isEqualTo(trace(5));
    }

    @ParameterizedTest
    @CsvSource({
        "ADOPT_HOME, rival, lead",
        "SNAPSHOT_TOO_LOW, snapshots, work",
        "ORIGIN_IGNORED, disasters, found-anew"
    })
    void aFailureIsWrittenAsAScriptThatShowsItAgain(Mutant mutant, String feature, String command)
            throws IOException {
        LongFunction<Simulation> runs =
                seed -> new Simulation(mutant.rules(), new SimChance(seed).with(feature, true));
        for (long seed = 1; seed < MANY; seed++) {
            Optional<String> property = violatedProperty(runs.apply(seed));
            if (property.isEmpty()) continue;
            String text = Files.readString(write(runs.apply(seed), "mutant " + mutant + " ", seed));
            assertThat(text).contains("\n" + command + " r", "VIOLATION " + property.get());
            assertThat(Script.run(text)).isEqualTo(text);
            return;
        }
        throw new AssertionError("no seed finds " + mutant);
    }

    /** Only of the faulty phase: the later ones have time limits, which a script does not check. */
    private static Optional<String> violatedProperty(Simulation simulation) {
        try {
            simulation.run();
            return Optional.empty();
        } catch (PropertyViolation | Invariants.Violation e) {
            String property = e.getMessage().substring(0, e.getMessage().indexOf(':'));
            return Optional.of(property).filter(any -> simulation.isFaulty());
        }
    }

    private static Map<String, Long> run(long seed) throws IOException {
        Simulation simulation = new Simulation(SafetyRules.ALL, seed);
        try {
            return simulation.run();
        } catch (RuntimeException e) {
            Path script = write(new Simulation(SafetyRules.ALL, seed), "replicas ", seed);
            String report =
                    """
                    seed %d, at %d ms: %s
                    features: %s
                    replay: mvn -pl api,protocol test -Dtest=SimulationTest -Dseed=%d
                    script: %s\
                    """;
            throw new AssertionError(
                    report.formatted(
                            seed,
                            simulation.time().millis(),
                            e.getMessage(),
                            simulation.draws(),
                            seed,
                            script),
                    e);
        }
    }

    /** All steps of the seed, the last ones with their output. */
    private static Path write(Simulation simulation, String create, long seed) throws IOException {
        List<String> steps = new ArrayList<>();
        simulation.record(steps::add);
        try {
            simulation.run();
        } catch (RuntimeException e) {
            steps.add("show");
        }
        int tail = Math.max(0, steps.size() - SCRIPT_TAIL);
        StringBuilder text = new StringBuilder("# Seed " + seed + ", as the simulator ran it\n");
        text.append(create).append(simulation.world().rules().roster().voters().size());
        text.append(simulation.settings()).append(" stopped\nquiet\n");
        for (String command : steps.subList(0, tail)) text.append(command).append('\n');
        text.append("----\n\n");
        for (String command : steps.subList(tail, steps.size())) text.append(command).append('\n');
        text.append("----\n");
        Path file = Path.of("target", "simulation", "seed-" + seed + ".txt");
        Files.createDirectories(file.getParent());
        Files.writeString(file, Script.run(text.toString()));
        return file;
    }

    private static List<String> trace(long seed) {
        List<String> lines = new ArrayList<>();
        Simulation simulation = new Simulation(SafetyRules.ALL, seed);
        simulation.world().trace().sendTo(lines::add);
        simulation.run();
        return lines;
    }
}
