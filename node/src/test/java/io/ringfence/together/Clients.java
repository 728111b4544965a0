package io.ringfence.together;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.GroupSession;
import io.ringfence.api.Outcome;
import io.ringfence.together.Jobs.Command;
import io.ringfence.together.Jobs.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Starts jobs in sessions, and remembers what became of them. It uses the partitioned client, and a
 * session of each replica on the first node. For one thread.
 */
final class Clients {
    /** Longer than any wait of the test, so that no timeout hides a command that is stuck. */
    private static final Duration PATIENT = Duration.ofHours(1);

    private final Scenario scenario;
    private final Jobs jobs;
    private final Nodes nodes;
    private final List<GroupSession<Command, Reply>> sessions;

    /** By the number of the job. */
    private final List<CompletableFuture<Outcome<Reply>>> started = new ArrayList<>();

    private final Set<String> dropped = new HashSet<>();

    Clients(Scenario scenario, Jobs jobs, Nodes nodes) {
        this.scenario = scenario;
        this.jobs = jobs;
        this.nodes = nodes;
        this.sessions =
                nodes.replicas().stream()
                        .limit(scenario.partitions())
                        .map(replica -> replica.handle().session())
                        .toList();
    }

    /** Starts a job, and sometimes also a command with a large reply. */
    void startJob(SplittableRandom random, boolean cancels) {
        Command command = jobs.visit(started.size(), 0, 0);
        Duration within = cancels && random.nextInt(10) == 0 ? Duration.ofMillis(2) : PATIENT;
        CompletableFuture<Outcome<Reply>> stage =
                (random.nextBoolean()
                                ? session(command.key()).submit(command, within)
                                : nodes.client().submit(command, within))
                        .toCompletableFuture();
        started.add(stage);
        if (cancels) interfere(stage, random.nextInt(10));
        if (random.nextInt(20) == 0) {
            session(command.key())
                    .submit(new Jobs.Echo(command.key(), "x".repeat(Scenario.ECHO_BYTES)), within);
        }
    }

    private static void interfere(CompletableFuture<Outcome<Reply>> stage, int how) {
        if (how == 0) stage.cancel(true);
        if (how == 1) stage.complete(new Outcome.Unknown<>("the caller has given up"));
        if (how == 2) {
            var unused = stage.orTimeout(1, TimeUnit.MILLISECONDS);
        }
    }

    /** Starts jobs with large commands, in the sessions of the replicas. */
    List<CompletableFuture<Outcome<Reply>>> startLargeJobs(int count) {
        for (int i = 0; i < count; i++) {
            Command command = jobs.visit(started.size(), 0, Scenario.LARGE_BYTES);
            started.add(session(command.key()).submit(command, PATIENT).toCompletableFuture());
        }
        return List.copyOf(started.subList(started.size() - count, started.size()));
    }

    private GroupSession<Command, Reply> session(String key) {
        return sessions.get(scenario.partition(key));
    }

    /** The job may end at that stop. */
    void dropped(Jobs.Visited event) {
        dropped.add(event.name());
    }

    /** A command passes the whole window of a session only if all earlier ones have ended. */
    void awaitSessionsAccept() {
        for (int p = 0; p < scenario.partitions(); p++) {
            Command echo = new Jobs.Echo(scenario.keyIn(p), "");
            awaitAccepts("the replica's session", () -> session(echo.key()).submit(echo, TIMEOUT));
            awaitAccepts("the partitioned client", () -> nodes.client().submit(echo, TIMEOUT));
        }
    }

    private void awaitAccepts(String session, Supplier<CompletionStage<Outcome<Reply>>> submit) {
        await(
                () -> {
                    var all = Stream.generate(submit).limit(scenario.window()).toList();
                    List<Outcome<Reply>> outcomes =
                            all.stream().map(each -> each.toCompletableFuture().join()).toList();
                    for (Outcome<Reply> each : outcomes) {
                        assertThat(each).as(session).isInstanceOf(Outcome.Done.class);
                    }
                });
    }

    /** Call it when nothing is on its way any more. */
    void assertEachStopWasVisitedOnce() {
        Map<String, Integer> visits = new HashMap<>();
        for (Outcome<Reply> each :
                nodes.client().queryAll(new Jobs.Read(""), TIMEOUT).toCompletableFuture().join()) {
            each.orElseThrow().visits().forEach((stop, n) -> visits.merge(stop, n, Integer::sum));
        }
        for (int job = 0; job < started.size(); job++) {
            assertThat(started.get(job)).as("job %s", job).isDone();
            Outcome<Reply> outcome =
                    started.get(job).exceptionally(e -> new Outcome.Unknown<>(e.toString())).join();
            boolean reached =
                    outcome instanceof Outcome.Unknown
                            ? visits.containsKey(Jobs.nameOf(job, 0))
                            : outcome instanceof Outcome.Done;
            for (int stop = 0; stop < scenario.route(job).size(); stop++) {
                String name = Jobs.nameOf(job, stop);
                assertThat(visits.getOrDefault(name, 0))
                        .as("the visits of %s on %s, after %s", name, scenario.route(job), outcome)
                        .isEqualTo(reached ? 1 : 0);
                if (dropped.contains(name)) {
                    reached = visits.containsKey(Jobs.nameOf(job, stop + 1));
                }
            }
        }
    }
}
