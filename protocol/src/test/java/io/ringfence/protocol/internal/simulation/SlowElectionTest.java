package io.ringfence.protocol.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.leader.Candidacy;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many elections a leader change takes when nodes are slow, and when a candidate fails. */
class SlowElectionTest {
    private static final int SEEDS = 15;

    /** A step of an election includes up to six delays, and must fit into the election timeout. */
    private static final int DELAYS_PER_STEP = 6;

    /** What a leader on fast nodes needs to be elected and to commit a write. */
    private static final long SLACK_MILLIS = 300;

    private static final long LEASE_MILLIS = 600;
    private static final long WRITE_MILLIS = 100;

    private enum Fault {
        KILLED,
        PAUSED,
        /** The candidate receives nothing, so it keeps repeating its pre-vote. */
        DEAF,
        DATABASE_HANGS
    }

    private long seed;
    private SimTurns turns;
    private Candidacy.Times times;
    private SimNode leader;
    private Term termBefore;

    @ParameterizedTest
    @EnumSource(names = {"USUAL", "PATIENT"})
    void aKilledLeaderCostsOneElection(SimSettings.Pace pace) {
        forEachSeed(
                3,
                pace,
                followers -> {
                    slowDown();
                    kill(leader);
                    assertOneElection();
                });
    }

    /** All followers miss the leader within a heartbeat, and a slow one may start last. */
    @ParameterizedTest
    @EnumSource(names = {"USUAL", "PATIENT"})
    void aSilentLeaderCostsOneElection(SimSettings.Pace pace) {
        forEachSeed(
                3,
                pace,
                followers -> {
                    turns.crash(leader);
                    turns.time().pass(times.silence() - times.turn());
                    slowDown();
                    assertOneElection();
                });
    }

    /**
     * This is no guarantee: about one seed in 400 splits the vote, and a second term settles it.
     */
    @ParameterizedTest
    @EnumSource(names = {"USUAL", "PATIENT"})
    void candidatesThatStartAtOnceCostOneElection(SimSettings.Pace pace) {
        forEachSeed(
                3,
                pace,
                followers -> {
                    slowDown();
                    turns.crash(leader);
                    for (SimNode n : followers) {
                        turns.process(n).onNodeLost(leader.id);
                        turns.process(n).startRival(false);
                    }
                    assertOneElection();
                });
    }

    /** All repeat their pre-votes until the lease expires, and then succeed at the same time. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void candidatesThatWaitForALeaseDoNotWaitForEachOther(int replicas) {
        forEachSeed(
                replicas,
                SimSettings.plain(SimSettings.Pace.PATIENT).withLease(LEASE_MILLIS),
                followers -> {
                    kill(leader);
                    await(
                            2 * LEASE_MILLIS + SLACK_MILLIS,
                            () -> followers.stream().anyMatch(SimNode::serves));
                });
    }

    @ParameterizedTest
    @CsvSource({"3, USUAL", "3, PATIENT", "5, USUAL"})
    void aSlowSuccessorIsNotSuperseded(int replicas, SimSettings.Pace pace) {
        forEachSeed(
                replicas,
                pace,
                followers -> {
                    SimNode successor = followers.get(followers.size() - 1);
                    slowDown();
                    turns.pause(successor, turns.chance().nextLong(times.election() / 3));
                    turns.process(leader).move(Optional.of(successor.id));
                    assertOneElection();
                    assertThat(successor.serves()).as(summary()).isTrue();
                });
    }

    @ParameterizedTest
    @EnumSource
    void aCandidateThatFailsIsReplacedInBoundedTime(Fault fault) {
        forEachSeed(
                5,
                SimSettings.Pace.USUAL,
                followers -> {
                    SimNode candidate = followers.get(0);
                    List<LeaderPhase> phases =
                            List.of(LeaderPhase.PROBING, LeaderPhase.CAMPAIGNING);
                    LeaderPhase phase = phases.get((int) (seed % phases.size()));
                    kill(leader);
                    await(times.turn(), () -> candidate.leader.phase() == phase);
                    strike(fault, candidate);
                    long timeouts = fault == Fault.KILLED ? 0 : fault == Fault.PAUSED ? 1 : 2;
                    await(
                            timeouts * times.election() + 2 * times.turn() + SLACK_MILLIS,
                            () -> followers.stream().anyMatch(n -> n != candidate && n.serves()));
                });
    }

    private void strike(Fault fault, SimNode candidate) {
        switch (fault) {
            case KILLED -> kill(candidate);
            case PAUSED -> turns.pause(candidate, 100 * times.election());
            case DEAF -> others(candidate).forEach(other -> turns.cut(other, candidate));
            case DATABASE_HANGS -> turns.hang(candidate);
        }
    }

    private void forEachSeed(
            int replicas, SimSettings.Pace pace, Consumer<List<SimNode>> scenario) {
        forEachSeed(replicas, SimSettings.plain(pace), scenario);
    }

    /** Runs the scenario on a group that serves. The scenario gets the followers. */
    private void forEachSeed(int replicas, SimSettings settings, Consumer<List<SimNode>> scenario) {
        for (seed = 1; seed <= SEEDS; seed++) {
            SplittableRandom chance = new SplittableRandom(seed);
            turns = new SimTurns(SafetyRules.ALL, replicas, settings, chance);
            times = turns.times();
            turns.time().pass(1);
            turns.nodes().forEach(turns::start);
            keepWriting();
            await(2 * times.election(), () -> turns.world().ledger().done() > 0);
            turns.time().pass(times.turn() + chance.nextLong(times.turn()));
            leader = turns.nodes().stream().filter(SimNode::serves).findFirst().orElseThrow();
            termBefore = leader.leader.term();
            scenario.accept(others(leader));
        }
    }

    private void keepWriting() {
        for (SimNode n : turns.nodes()) {
            if (n.serves() && turns.runs(n) && turns.process(n).takesRequests()) turns.propose(n);
        }
        turns.in(WRITE_MILLIS, this::keepWriting);
    }

    private List<SimNode> others(SimNode n) {
        return turns.nodes().stream().filter(other -> other != n).toList();
    }

    private void slowDown() {
        int stepMillis = (int) times.election() / DELAYS_PER_STEP;
        for (SimNode n : turns.nodes()) turns.network().slowDown(n, stepMillis);
    }

    /** Each node learns that the process has ended, and again when the cluster removes it. */
    private void kill(SimNode killed) {
        turns.crash(killed);
        for (SimNode n : others(killed)) {
            turns.reportLost(killed, n, turns.chance().nextInt(30));
            turns.reportLost(killed, n, 30 + turns.chance().nextLong(times.election()));
        }
    }

    private void assertOneElection() {
        await(
                10 * times.election(),
                () ->
                        turns.nodes().stream()
                                .anyMatch(n -> n.serves() && n.leader.term().isAfter(termBefore)));
        turns.time().pass(times.election());
        assertThat(turns.nodes().stream().filter(n -> n.up).map(n -> n.state.term()))
                .as(summary())
                .containsOnly(termBefore.next());
    }

    private void await(long limitMillis, BooleanSupplier condition) {
        long end = turns.time().millis() + limitMillis;
        turns.settle();
        while (!condition.getAsBoolean()) {
            if (turns.time().step(end)) continue;
            throw new AssertionError("not within " + limitMillis + " ms; " + summary());
        }
    }

    private String summary() {
        return "seed " + seed + turns.summary();
    }
}
