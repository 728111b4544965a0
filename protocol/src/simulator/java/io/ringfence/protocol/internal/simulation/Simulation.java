package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Members;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The simulation run for one seed, which draws its settings and its features independently. Safety
 * is checked after every step. A run has four phases:
 *
 * <ol>
 *   <li>The features inject their faults.
 *   <li>A majority heals, and has to make progress while the other faults stay ({@link SimCore}).
 *   <li>Everything heals, and all replicas have to catch up with one leader.
 *   <li>The features run their scenarios in the healed group.
 * </ol>
 */
final class Simulation extends SimTurns {
    /** The features of every run, in the order in which they are called. */
    static final List<Function<Simulation, SimFeature>> FEATURES =
            List.of(
                    // The first one, because the next may commit entries before the start.
                    SimFeed::new,
                    SimOldLog::new,
                    SimLoad::new,
                    SimClocks::new,
                    SimDates::new,
                    SimStorm::new,
                    SimStoreFailures::new,
                    SimLateCopies::new,
                    SimMembers::new,
                    SimDisaster::new,
                    SimIdentities::new,
                    SimDivergence::new,
                    SimReleases::new,
                    SimReplicaFaults::new,
                    SimStall::new,
                    SimHeaps::new,
                    SimLogLimits::new,
                    SimFiles::new,
                    SimStoredTimers::feature,
                    SimHolds::new,
                    SimPurges::new,
                    SimFailover::new,
                    SimClockRates::new,
                    // The last ones, because the group may not survive them.
                    SimBlackout::new,
                    SimMissingDisks::new);

    private static final int FAULTY_STEPS_MIN = 600;
    private static final int FAULTY_STEPS_MAX = 1_800;

    private final SimChance draws;
    private final SimDisks disks;
    private final SimCore core;
    private final int faultySteps;
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private final List<SimFeature> features;
    private boolean faulty = true;
    private long nextStepMillis;

    Simulation(SafetyRules rules, long seed) {
        this(rules, new SimChance(seed));
    }

    Simulation(SafetyRules rules, SimChance draws) {
        this(
                new SimCluster(rules, voters(draws), SimPurges.settings(draws)),
                draws,
                Optional.empty());
    }

    /** With {@code first}, the group runs on the nodes of that one. */
    Simulation(SimCluster world, SimChance draws, Optional<SimTurns> first) {
        super(world, draws.of("scheduling"), first);
        this.draws = draws;
        this.disks = new SimDisks(this);
        this.core = new SimCore(this);
        this.faultySteps = draws.of("length").nextInt(FAULTY_STEPS_MIN, FAULTY_STEPS_MAX);
        this.features = FEATURES.stream().map(feature -> feature.apply(this)).toList();
    }

    private static int voters(SimChance draws) {
        int several = draws.has("five voters", 15) ? 5 : 3;
        return draws.has("one voter", 15) ? 1 : several;
    }

    SimChance draws() {
        return draws;
    }

    SimCore core() {
        return core;
    }

    SimDisks disks() {
        return disks;
    }

    /** The length of the faulty phase, in steps. */
    int faultySteps() {
        return faultySteps;
    }

    boolean isFaulty() {
        return faulty;
    }

    /** Outside the faulty phase, clients write at a steady pace. */
    void setFaulty(boolean now) {
        faulty = now;
    }

    long stepMillis() {
        return tickMillis() / 2;
    }

    /** Counts an event, so that a test can check that the runs reach it. */
    void count(String event) {
        count(event, 1);
    }

    void count(String event, long times) {
        counts.merge(event, times, Long::sum);
    }

    /** Runs a group that has its nodes to itself. Returns how often each event occurred. */
    SortedMap<String, Long> run() {
        time().pass(1);
        beforeStart();
        nodes().forEach(this::start);
        for (int i = 0; i < faultySteps; i++) faultyStep();
        while (core.awaitsItsMoment()) faultyStep();
        if (endFaults()) {
            core.check();
            heal(nodes());
            converge("progress after the heal");
            afterHealing();
        }
        return end();
    }

    void beforeStart() {
        features.forEach(SimFeature::beforeStart);
    }

    void faultyStep() {
        pass(stepMillis());
        for (SimFeature feature : features) {
            feature.onFaultyStep();
            settle();
        }
    }

    /**
     * No further fault strikes, and the present ones stay. False if only an operator could go on.
     */
    boolean endFaults() {
        faulty = false;
        return features.stream().allMatch(SimFeature::afterFaults);
    }

    void afterHealing() {
        features.forEach(SimFeature::afterHealing);
    }

    SortedMap<String, Long> end() {
        nodes().forEach(this::crash);
        world().ledger().onEnd();
        SimResult.count(this);
        return counts;
    }

    @Override
    void onStep() {
        for (SimFeature feature : features) feature.onStep();
        settle();
    }

    /** Lets real time pass, with the steps of all features. */
    void pass(long millis) {
        await(millis, () -> false);
    }

    /** Like {@link #pass}, until the condition holds. Returns false if it never did. */
    boolean await(long limitMillis, BooleanSupplier condition) {
        long end = time().millis() + limitMillis;
        settle();
        while (!condition.getAsBoolean()) {
            if (time().millis() == end) return false;
            time().pass(Math.max(0, Math.min(end, nextStepMillis) - time().millis()));
            if (time().millis() < nextStepMillis) continue;
            nextStepMillis = time().millis() + stepMillis();
            groups().forEach(SimTurns::onStep);
        }
        return true;
    }

    /** Like {@link #await}, but the property is violated if the condition never holds. */
    void require(String property, long limitMillis, BooleanSupplier condition) {
        if (!await(limitMillis, condition)) throw timeout(property, limitMillis);
    }

    PropertyViolation timeout(String property, long limitMillis) {
        return new PropertyViolation(property, "not within " + limitMillis + " ms:" + summary());
    }

    /** Holds once a few more writes are done. */
    BooleanSupplier moreWrites() {
        long before = world().ledger().done();
        return () -> world().ledger().done() > before + 3;
    }

    /** Ends all faults of these nodes, and between them. Whatever is running keeps running. */
    void heal(List<SimNode> healed) {
        for (SimFeature feature : features) feature.heal(healed);
        for (SimNode n : healed) {
            if (n.crash != SimNode.Crash.NONE) arm(n, SimNode.Crash.NONE);
            if (n.host.full) free(n);
            if (n.host.hangs) unhang(n);
            if (!n.up) start(n);
            resume(n);
            relent(n);
        }
        for (SimNode from : healed) {
            for (SimNode to : healed) {
                if (world().links().isCut(from.id, to.id)) uncut(from, to);
                if (from != to) reportReturned(from, to, SimStorm.REPORT_MILLIS_MAX);
            }
        }
    }

    /** Requires writes, and then one leader and members that are sound and up to date. */
    void converge(String property) {
        require(property, servingMillis(), moreWrites());
        require(property, catchUpMillis(), this::isHealthy);
    }

    /** The time that a connected majority may take to serve, since stale leaders linger. */
    long servingMillis() {
        // A snapshot is offered after two more intervals, if a voter never reports on it. A leader
        // whose majority includes a full disk hands over after as long.
        boolean slow = settings().takesSnapshots() || nodes().stream().anyMatch(n -> n.host.full);
        int intervals = slow ? 3 : 1;
        return intervals * settings().leader().checkQuorumMillis() + 8_000;
    }

    /** The time that a replica may take to catch up with a leader that serves, or to be rebuilt. */
    long catchUpMillis() {
        return 2 * servingMillis();
    }

    /** The node whose leader serves in the newest epoch. */
    Optional<SimNode> leader() {
        SimNode newest = null;
        for (SimNode n : nodes()) {
            if (!n.serves()) continue;
            if (newest == null || n.leader.term().isAfter(newest.leader.term())) newest = n;
        }
        return Optional.ofNullable(newest);
    }

    /** The members according to {@link #leader}. */
    Optional<Members> members() {
        return leader().map(n -> n.leader.replication().orElseThrow().membership().members());
    }

    /** The voters according to {@link #leader}; none without a leader. */
    List<SimNode> voters() {
        return members().stream()
                .flatMap(members -> members.voters().keySet().stream())
                .map(world()::node)
                .toList();
    }

    /** Whether no membership change is half done, and all voters are sound and up to date. */
    boolean isHealthy() {
        return members().filter(members -> !members.areChanging()).isPresent()
                && voters().stream().allMatch(this::isCaughtUp);
    }

    /** Whether the replica is a sound voter that lags by no more than the writes in flight. */
    boolean isCaughtUp(SimNode n) {
        return n.applied >= world().ledger().committedEntries() - SimLoad.IN_FLIGHT_MAX
                && world().quorumCheck().isSound(n);
    }
}
