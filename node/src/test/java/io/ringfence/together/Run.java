package io.ringfence.together;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.together.Nodes.Replica;
import io.ringfence.together.Scenario.Fault;
import io.ringfence.together.Scenario.Way;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * The story of one scenario: rounds of jobs under changing faults, and then the end of all faults.
 * What it draws never depends on an outcome, so a seed repeats the operations, but not their
 * timing.
 */
final class Run {
    private static final int ROUNDS = 4;
    private static final int BURSTS = 3;
    private static final int JOBS = 40;
    private static final int ORDERS = 10;

    private final Scenario scenario;
    private final Jobs jobs;
    private final Faults faults;
    private final Nodes nodes;
    private final Limits limits;
    private final Clients clients;
    private final SplittableRandom random;
    private boolean crowded;

    Run(Scenario scenario, Jobs jobs, Faults faults, Nodes nodes, Limits limits) {
        this.scenario = scenario;
        this.jobs = jobs;
        this.faults = faults;
        this.nodes = nodes;
        this.limits = limits;
        this.clients = new Clients(scenario, jobs, nodes);
        this.random = new SplittableRandom(scenario.seed()).split();
    }

    void underFaults() throws SQLException {
        clients.awaitSessionsAccept();
        for (int round = 0; round < ROUNDS; round++) {
            faults.set(
                    Scenario.some(random, scenario.faults()),
                    Scenario.one(random, Way.OUTBOXES),
                    Scenario.one(random, Way.OUTBOXES));
            round();
        }
        nodes.emptyDisks();
        clients.awaitSessionsAccept();
    }

    /** Jobs start before the group is full, so that they are on their way when it is. */
    private void round() throws SQLException {
        nodes.emptyHeaps();
        nodes.emptyDisks();
        for (int i = 0; i < BURSTS; i++) burst();
        if (faults.has(Fault.HUNG_DATABASES)) nodes.withHungDatabases(this::flood);
        if (faults.has(Fault.FULL_TIMERS) && !crowded) {
            crowded = true;
            crowdTimers(true);
        }
        if (faults.has(Fault.FULL_HEAP)) {
            nodes.fillHeap(random.nextInt(scenario.nodes()), random.nextBoolean() ? 75 : 85);
        }
        if (faults.has(Fault.FULL_DISK)) {
            nodes.fillDisk(
                    random.nextInt(scenario.nodes()), Scenario.one(random, List.of(12, 44, 58)));
        }
        burst();
        if (faults.has(Fault.OPERATOR)) operate();
        if (faults.has(Fault.LEADER_CHANGES)) changeLeaderDuringJobs();
        burst();
        awaitTimeoutsOfHungCalls();
    }

    private void startJobs() {
        for (int i = 0; i < JOBS; i++) clients.startJob(random, faults.has(Fault.CANCELLATIONS));
        nodes.orders().place(ORDERS);
    }

    private void burst() {
        startJobs();
        // Whatever its outcome, a read takes as long as the commands before it.
        join(nodes.replicas().stream().map(each -> each.handle().members(TIMEOUT)).toList());
        checkLimits();
    }

    private void checkLimits() {
        nodes.replicas().forEach(limits::check);
    }

    /** Nothing commits, so one share of commands waits in a replica, and one in its session. */
    private void flood() {
        int fit = 2 * (Scenario.SHARE_BYTES / Scenario.LARGE_BYTES + 1);
        List<CompletableFuture<Outcome<Jobs.Reply>>> all =
                clients.startLargeJobs(2 * fit * scenario.partitions());
        await(
                () ->
                        assertThat(all.stream().filter(each -> !each.isDone()).count())
                                .as("the large requests that wait")
                                .isLessThanOrEqualTo((long) fit * scenario.partitions()));
    }

    /** Returns whether all commands were done. */
    private boolean crowdTimers(boolean schedules) {
        return IntStream.range(0, Jobs.CROWDS)
                .mapToObj(n -> new Jobs.Crowd(scenario.keyIn(0), n, schedules))
                .map(crowd -> nodes.replicas().get(0).handle().submit(crowd, TIMEOUT))
                .allMatch(stage -> stage.toCompletableFuture().join() instanceof Outcome.Done);
    }

    private void operate() {
        Replica replica = Scenario.one(random, nodes.replicas());
        for (Way way : List.of(Way.FIRST, Way.SECOND)) {
            boolean retriesAll = random.nextBoolean();
            List<DeadLetter> letters =
                    replica.effects().outbox(way.name()).deadLetters().stream().limit(2).toList();
            if (letters.size() < 2) continue;
            drop(replica, way, letters.get(0));
            Optional<String> retried = retriesAll ? Optional.empty() : idOf(letters.get(1));
            join(List.of(replica.handle().retryDeadLetters(way.name(), retried, TIMEOUT)));
        }
    }

    private void drop(Replica replica, Way way, DeadLetter letter) {
        join(List.of(replica.handle().dropDeadLetters(way.name(), idOf(letter), TIMEOUT)));
        clients.dropped(jobs.decode(letter.event()));
    }

    private static Optional<String> idOf(DeadLetter letter) {
        return Optional.of(letter.event().id().toString());
    }

    private void changeLeaderDuringJobs() {
        Replica next = Scenario.one(random, nodes.replicas());
        CompletionStage<?> change =
                scenario.nodes() > 1
                        ? next.handle().transfer(next.context().replica().name(), TIMEOUT)
                        : next.handle().newEpoch(TIMEOUT);
        startJobs();
        join(List.of(change));
    }

    private void awaitTimeoutsOfHungCalls() {
        for (Replica replica : nodes.replicas()) {
            for (Handler each : replica.handlers().values()) {
                await(
                        () ->
                                assertThat(each.runningCalls() == 0 || each.abandonedCalls() > 0)
                                        .as("a hung call of %s is abandoned", replica.name())
                                        .isTrue());
            }
        }
        checkLimits();
    }

    void drain() {
        faults.end();
        nodes.emptyHeaps();
        if (crowded) await(() -> assertThat(crowdTimers(false)).isTrue());
        await(
                () -> {
                    checkLimits();
                    for (Way way : Way.OUTBOXES) {
                        join(List.of(nodes.client().retryDeadLetters(way.name(), TIMEOUT)));
                    }
                    nodes.replicas().forEach(this::assertDrained);
                    clients.assertEachStopWasVisitedOnce();
                });
        await(nodes.orders()::assertEachOrderWasFilledOnceOrRejected);
        clients.awaitSessionsAccept();
    }

    private void assertDrained(Replica replica) {
        assertThat(replica.effects().outboxes())
                .as("the outboxes of %s: %s", replica.name(), replica.context().effects().status())
                .isEmpty();
        assertThat(replica.effects().timers()).as("the timers of %s", replica.name()).isEmpty();
        assertThat(replica.effects().timerBytes()).isZero();
        assertThat(replica.handlers().values()).allMatch(each -> each.runningCalls() == 0);
        for (OutboxStatus each : replica.context().effects().status().outboxes()) {
            assertThat(each.problem()).as("%s of %s", each, replica.name()).isEmpty();
            assertThat(each.call()).as("%s of %s", each, replica.name()).isEmpty();
        }
        for (String name : List.of("ringfence.requests.pending", "ringfence.pending.size")) {
            assertThat(nodes.meters().get(name).tag("group", replica.context().group()).gauges())
                    .extracting(Gauge::value)
                    .as("%s of %s", name, replica.name())
                    .containsOnly(0.0);
        }
    }

    private static void join(List<? extends CompletionStage<?>> requests) {
        requests.forEach(each -> each.toCompletableFuture().join());
    }
}
