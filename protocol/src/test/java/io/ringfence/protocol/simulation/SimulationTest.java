package io.ringfence.protocol.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.replica.Mutant;
import io.ringfence.protocol.replica.SafetyRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the deterministic simulation: {@code -Dseeds=10000} for that many seeds, {@code -Dseed=7}
 * for one. A failure prints the seed, the step, the property and the command that replays it, and
 * writes its steps as a script.
 */
@Tag("seeded")
class SimulationTest {
    private static final int SCRIPT_TAIL = 40;
    private static final long SEEDS = Long.getLong("seeds", 25);

    /** The number of seeds needed to judge how often rare events happen. */
    private static final boolean MANY = SEEDS >= 300;

    @Test
    @DisplayName("F19 C1 Every property holds under any faults, and a healed group makes progress")
    void everyPropertyHoldsInEveryWorld() throws IOException {
        long only = Long.getLong("seed", 0);
        long first = only > 0 ? only : 1;
        long last = only > 0 ? only : SEEDS;
        long steps = 0;
        long committed = 0;
        long done = 0;
        long recoveries = 0;
        long timestamps = 0;
        long[] snapshots = new long[4];
        long[] sessions = new long[4];
        long began = System.nanoTime();
        for (long seed = first; seed <= last; seed++) {
            SimResult result = run(SafetyRules.ALL, seed, false);
            steps += result.ruleSteps();
            committed += result.committed();
            done += result.done();
            recoveries += result.recoveries();
            timestamps += result.timestamps();
            for (int i = 0; i < 4; i++) snapshots[i] += result.snapshots()[i];
            for (int i = 0; i < 4; i++) sessions[i] += result.sessions()[i];
            if (seed % 500 == 0) System.out.println(seed + " of " + last + " seeds");
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%d seeds, %d rule steps, %.0f steps/s, %d entries committed, %d writes done, %d"
                    + " snapshots taken, %d installed, %d replicas quarantined, %d snapshots"
                    + " refused for the one before, %d groups founded anew, %d timestamps given by"
                    + " leaders, %d commands of sessions answered, %d of them again, %d sessions"
                    + " expired, %d closed%n",
                last - first + 1,
                steps,
                steps / seconds,
                committed,
                done,
                snapshots[0],
                snapshots[1],
                snapshots[2],
                snapshots[3],
                recoveries,
                timestamps,
                sessions[0],
                sessions[1],
                sessions[2],
                sessions[3]);
        // Runs in which nothing happens prove nothing.
        assertThat(committed).isGreaterThan((last - first + 1) * 10);
        assertThat(done).isGreaterThan((last - first + 1) * 5);
        if (only > 0 || !MANY) return;
        assertThat(timestamps).isGreaterThan(last - first + 1);
        for (long each : sessions) assertThat(each).isGreaterThan((last - first + 1) / 10);
        assertThat(snapshots[1]).isGreaterThan((last - first + 1) / 2);
        assertThat(snapshots[3]).isGreaterThan((last - first + 1) / 50);
        assertThat(recoveries).isGreaterThan((last - first + 1) / 10);
    }

    @Test
    @DisplayName("L18 F19 Every property holds with lease reads and faulty clocks")
    void everyPropertyHoldsWithLeaseReads() throws IOException {
        long only = Long.getLong("seed", 0);
        long first = only > 0 ? only : 1;
        long last = only > 0 ? only : SEEDS;
        long byLease = 0;
        long done = 0;
        for (long seed = first; seed <= last; seed++) {
            SimResult result = run(SafetyRules.ALL, seed, true);
            byLease += result.byLease();
            done += result.done();
        }
        System.out.printf(
                Locale.ROOT,
                "%d seeds with lease reads: %d reads answered by lease, %d writes done%n",
                last - first + 1,
                byLease,
                done);
        if (only == 0) assertThat(byLease).isGreaterThan((last - first + 1) * 5);
    }

    @ParameterizedTest(name = "read leases: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName(
            "M11 M16 Every property holds with membership changes, and no change stays half done")
    void everyPropertyHoldsWhileMembersChange(boolean leases) throws IOException {
        long only = Long.getLong("seed", 0);
        long first = only > 0 ? only : 1;
        long last = only > 0 ? only : SEEDS;
        long changes = 0;
        long done = 0;
        for (long seed = first; seed <= last; seed++) {
            long one = seed;
            SimResult result = run(() -> new Simulation(SafetyRules.ALL, one, leases, true), seed);
            done += result.done();
            changes += result.changes();
        }
        System.out.printf(
                Locale.ROOT,
                "%d seeds with changes of members: %d changes done, %d writes done%n",
                last - first + 1,
                changes,
                done);
        if (only == 0 && MANY) assertThat(changes).isGreaterThan(last - first + 1);
    }

    @Test
    void everyPropertyHoldsWithTheSettingsForThroughput() throws IOException {
        long only = Long.getLong("seed", 0);
        long first = only > 0 ? only : 1;
        long last = only > 0 ? only : SEEDS;
        long taken = 0;
        long installed = 0;
        for (long seed = first; seed <= last; seed++) {
            long one = seed;
            SimResult result = run(() -> Simulation.tuned(SafetyRules.ALL, one), seed);
            taken += result.snapshots()[0];
            installed += result.snapshots()[1];
        }
        System.out.printf(
                Locale.ROOT,
                "%d seeds for throughput: %d snapshots taken, %d installed%n",
                last - first + 1,
                taken,
                installed);
        if (only == 0) assertThat(installed).isGreaterThan((last - first + 1) / 2);
    }

    @Test
    void aLeaderGetsTheStateFromASnapshotThatEndsItsLog() throws IOException {
        run(() -> Simulation.deciding(SafetyRules.ALL, 1_490), 1_490);
    }

    /** The learners' snapshots were corrupted before they were promoted. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {6_000_402, 10_014_190})
    @DisplayName("a learner with a damaged snapshot does not stop the group that it votes in")
    void aLearnerWithADamagedSnapshotDoesNotStopTheGroup(long seed) throws IOException {
        run(() -> new Simulation(SafetyRules.ALL, seed, true, true), seed);
    }

    @Test
    @DisplayName("E7 Every property holds with an event-sourced state machine")
    void everyPropertyHoldsWhereLeadersDecide() throws IOException {
        long only = Long.getLong("seed", 0);
        long first = only > 0 ? only : 1;
        long last = only > 0 ? only : SEEDS;
        long[] counts = new long[3];
        for (long seed = first; seed <= last; seed++) {
            long one = seed;
            SimResult result = run(() -> Simulation.deciding(SafetyRules.ALL, one), seed);
            for (int i = 0; i < counts.length; i++) counts[i] += result.decisions()[i];
        }
        System.out.printf(
                Locale.ROOT,
                "%d seeds with events: %d decisions, %d refusals, %d states taken over%n",
                last - first + 1,
                counts[0],
                counts[1],
                counts[2]);
        if (only > 0) return;
        for (long each : counts) assertThat(each).isGreaterThan((last - first + 1) * 5);
    }

    @Test
    @DisplayName("timers T6, outbox O3: every property holds with timers and outboxes")
    void everyPropertyHoldsWithTimersAndOutboxes() throws IOException {
        long only = Long.getLong("seed", 0);
        long seeds = only > 0 ? 1 : SEEDS;
        long[] counts = new long[4];
        for (long seed = Math.max(1, only); seed < Math.max(1, only) + seeds; seed++) {
            long one = seed;
            SimResult result = run(() -> Simulation.withEffects(SafetyRules.ALL, one), seed);
            Arrays.setAll(counts, i -> counts[i] + result.effects()[i]);
        }
        System.out.printf(
                Locale.ROOT,
                "%d seeds with effects: %d timers fired, %d postponed, %d events acknowledged, %d"
                        + " of them again%n",
                seeds,
                counts[0],
                counts[1],
                counts[2],
                counts[3]);
        if (only == 0) assertThat(Arrays.stream(counts)).allMatch(count -> count > seeds / 2);
    }

    @Test
    @DisplayName("outbox O3: a delivery before the commit is found")
    void anEarlyDeliveryIsFound() {
        assertThatThrownBy(
                        () -> {
                            for (long seed = 1; seed <= 10; seed++) {
                                Simulation simulation =
                                        Simulation.withEffects(SafetyRules.ALL, seed);
                                simulation.world().ledger().decisions().effects().deliverAtOnce();
                                simulation.run();
                            }
                        })
                .isInstanceOf(PropertyViolation.class)
                .hasMessageContaining(SimEffects.COMMITTED);
    }

    @Test
    @DisplayName("G11 When the nodes start leaders themselves, one of them serves in time")
    void oneServesWhereNobodyPlacesLeaders() throws IOException {
        long only = Long.getLong("seed", 0);
        long first = only > 0 ? only : 1;
        long last = only > 0 ? only : SEEDS;
        Map<SimFailover.Fault, List<Long>> gaps = new EnumMap<>(SimFailover.Fault.class);
        for (long seed = first; seed <= last; seed++) {
            SimFailover world = new SimFailover(SafetyRules.ALL, seed);
            try {
                world.run()
                        .forEach(
                                (trouble, times) ->
                                        gaps.computeIfAbsent(trouble, t -> new ArrayList<>())
                                                .addAll(times));
            } catch (RuntimeException e) {
                throw failure(e, seed, world.turns(), write(SafetyRules.ALL, "replicas ", seed));
            }
            if (seed % 500 == 0) System.out.println(seed + " of " + last + " seeds");
        }
        System.out.println(last - first + 1 + " seeds; how long clients waited, in milliseconds:");
        gaps.forEach(
                (trouble, times) -> {
                    Collections.sort(times);
                    System.out.printf(
                            Locale.ROOT,
                            "%-16s %6d times, median %5d, 99%% %5d, longest %5d%n",
                            trouble,
                            times.size(),
                            times.get(times.size() / 2),
                            times.get(times.size() * 99 / 100),
                            times.get(times.size() - 1));
                });
        if (only == 0 && MANY) assertThat(gaps).containsOnlyKeys(SimFailover.Fault.values());
    }

    private static Path write(SafetyRules rules, String create, long seed) throws IOException {
        SimFailover world = new SimFailover(rules, seed);
        return write(world.turns(), world::run, 0, create, seed);
    }

    @Test
    @DisplayName("E7 a decision that is answered before its commit is found")
    void anEarlyAnswerIsFound() {
        Simulation simulation = Simulation.deciding(SafetyRules.ALL, 1);
        simulation.world().clients().respondBeforeCommit();
        assertThatThrownBy(simulation::run)
                .isInstanceOf(PropertyViolation.class)
                .hasMessageContaining("what is answered is committed");
    }

    @Test
    void theSameSeedIsTheSameRun() {
        List<String> one = trace(5);
        assertThat(one).hasSizeGreaterThan(1_000).isEqualTo(trace(5));
    }

    @Test
    void aFailureIsWrittenAsAScriptThatShowsItAgain() throws IOException {
        checkWritten(Mutant.ADOPT_HOME, "a leader has every committed entry");
    }

    @Test
    void aFailureWithSnapshotsIsWrittenAsAScript() throws IOException {
        checkWritten(Mutant.SNAPSHOT_TOO_LOW, "a snapshot is the state at exactly its entry");
        checkWritten(Mutant.CONDEMNED_BY_ONE, "only the damaged is quarantined");
    }

    @Test
    void aFailureAfterADisasterRecoveryIsWrittenAsAScript() throws IOException {
        checkWritten(Mutant.ORIGIN_IGNORED, "a leader has every committed entry");
    }

    private static void checkWritten(Mutant mutant, String property) throws IOException {
        long seed = 1;
        while (!violates(mutant.rules(), seed, property)) seed++;
        Simulation found = new Simulation(mutant.rules(), seed);
        Path script = write(found, "mutant " + mutant + " ", seed);
        String text = Files.readString(script);
        assertThat(text).contains("VIOLATION " + property);
        assertThat(Script.run(text)).isEqualTo(text);
    }

    private static SimResult run(SafetyRules rules, long seed, boolean leases) throws IOException {
        return run(() -> new Simulation(rules, seed, leases), seed);
    }

    private static SimResult run(Supplier<Simulation> world, long seed) throws IOException {
        Simulation simulation = world.get();
        try {
            return simulation.run();
        } catch (RuntimeException e) {
            throw failure(e, seed, simulation, write(world.get(), "replicas ", seed));
        }
    }

    private static AssertionError failure(
            RuntimeException e, long seed, SimOperations world, Path script) {
        return new AssertionError(
                "seed "
                        + seed
                        + ", step "
                        + world.step()
                        + ": "
                        + e.getMessage()
                        + "\nreplay: mvn -pl api,protocol test -Dtest=SimulationTest -Dseed="
                        + seed
                        + "\nscript: "
                        + script,
                e);
    }

    /** A seed may violate another property first. */
    private static boolean violates(SafetyRules rules, long seed, String property) {
        try {
            new Simulation(rules, seed).run();
            return false;
        } catch (RuntimeException e) {
            return String.valueOf(e.getMessage()).contains(property);
        }
    }

    private static Path write(Simulation simulation, String create, long seed) throws IOException {
        // A script starts all nodes itself.
        int started = simulation.world().nodes().size();
        return write(simulation, simulation::run, started, create, seed);
    }

    /** All steps of the seed, the last ones with their output. */
    private static Path write(
            SimOperations world, Runnable run, int skipped, String create, long seed)
            throws IOException {
        List<String> commands = new ArrayList<>();
        world.record(commands::add);
        try {
            run.run();
        } catch (RuntimeException e) {
            commands.add("show");
        }
        List<String> steps = commands.subList(skipped, commands.size());
        int tail = Math.max(0, steps.size() - SCRIPT_TAIL);
        StringBuilder text = new StringBuilder("# Seed " + seed + ", as the simulator ran it\n");
        text.append(create).append(world.setting()).append("\nquiet\n");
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
        simulation.world().trace(lines::add);
        simulation.run();
        return lines;
    }
}
