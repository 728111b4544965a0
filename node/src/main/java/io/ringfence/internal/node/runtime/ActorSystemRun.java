package io.ringfence.internal.node.runtime;

import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import com.typesafe.config.Config;
import io.ringfence.Afterwards;
import io.ringfence.GuardedTls;
import io.ringfence.OwnershipSetup;
import io.ringfence.internal.node.validation.ConfigValidator;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.internal.replica.context.HostSetup;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.StartupException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One actor system of a node, from its start to its termination. */
final class ActorSystemRun {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    private static final int WATCH_SECONDS = 1;
    private static final CoordinatedShutdown.Reason INCOMPATIBLE_CONFIG =
            CoordinatedShutdown.incompatibleConfigurationDetectedReason();

    private final NodePlace place;
    private final Database database;
    private final ActorSystem<?> system;
    private final NodeProgram program;
    private final JoinDeadline deadline;
    private final long createdNanos;
    private boolean joined;

    /** Throws {@link StartupException} if the actor system cannot be created. */
    ActorSystemRun(
            NodePlace place,
            Config settings,
            Database database,
            HostSetup host,
            NodeProgram program,
            JoinDeadline deadline) {
        this.place = place;
        this.database = database;
        this.program = program;
        this.deadline = deadline;
        Config config = Journal.configure(settings, database);
        validate(config);
        try {
            ActorSystemSetup setup =
                    ActorSystemSetup.create(
                            BootstrapSetup.create(config),
                            new OwnershipSetup(host.ownership()),
                            GuardedTls.setup(),
                            host);
            this.system = program.create(setup);
        } catch (RuntimeException e) {
            throw new StartupException(
                    "the actor system cannot start: " + ExceptionText.message(e), e);
        }
        this.createdNanos = System.nanoTime();
    }

    private static void validate(Config config) {
        try {
            ConfigValidator.check(config);
        } catch (IllegalArgumentException e) {
            throw new StartupException(e.getMessage(), e);
        }
    }

    ActorSystem<?> system() {
        return system;
    }

    void startGroups(Consumer<ActorSystem<?>> groups) {
        try {
            groups.accept(system);
            program.started(system);
        } catch (RuntimeException e) {
            if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) throw e;
            // The join timed out before startup had finished, which is handled like any shutdown.
            LOG.warn("the actor system ended while it started: {}", e.toString());
        }
    }

    /** Waits until the actor system terminates, and returns what to do next. */
    Afterwards await(NodeDatabase databases, NodeName name) throws InterruptedException {
        IsolationMonitor isolation = new IsolationMonitor(place, system, program::nodes);
        ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
        try {
            watch.scheduleWithFixedDelay(
                    new LoggingRunnable(() -> monitor(databases, name, isolation)),
                    WATCH_SECONDS,
                    WATCH_SECONDS,
                    TimeUnit.SECONDS);
            system.getWhenTerminated().toCompletableFuture().get();
            return afterwards();
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "the actor system terminated with an error", e.getCause());
        } finally {
            watch.shutdownNow();
        }
    }

    /** Restarts a stopped embedded database, ends a futile join, and leaves an isolated cluster. */
    private void monitor(NodeDatabase databases, NodeName name, IsolationMonitor isolation) {
        if (CoordinatedShutdown.get(system).getShutdownReason().isPresent()) return;
        try {
            boolean moved = !databases.running().equals(database);
            if (moved) rejoin("the database has another address now");
            else if (name.hasResolvedSince(place)) rejoin("a seed resolves to this node now");
            else if (isJoiningInVain()) giveUpJoining();
            else isolation.reasonToLeave(System.nanoTime()).ifPresent(this::downSelf);
        } catch (StartupException e) {
            LOG.warn("{}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isJoiningInVain() {
        joined |= !Cluster.get(system).selfMember().status().equals(MemberStatus.removed());
        return !joined && deadline.hasPassed(Duration.ofNanos(System.nanoTime() - createdNanos));
    }

    private void giveUpJoining() {
        LOG.warn("no cluster has admitted this node, and the first seed is down or paused");
        CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterJoinUnsuccessfulReason());
    }

    /** No other node could agree to this node's leaving, so it downs itself. */
    private void downSelf(String reason) {
        LOG.info("leaving this cluster: {}", reason);
        Cluster cluster = Cluster.get(system);
        cluster.manager().tell(new Down(cluster.selfMember().address()));
    }

    private void rejoin(String cause) {
        LOG.info("leaving this cluster: {}", cause);
        CoordinatedShutdown.get(system).runAll(new Rejoin(cause));
    }

    /** Whether the actor system terminated because it could not join a cluster. */
    boolean joinFailed() {
        return CoordinatedShutdown.get(system)
                .getShutdownReason()
                .filter(CoordinatedShutdown.clusterJoinUnsuccessfulReason()::equals)
                .isPresent();
    }

    private Afterwards afterwards() {
        Optional<CoordinatedShutdown.Reason> reason =
                CoordinatedShutdown.get(system).getShutdownReason();
        if (reason.isPresent() && reason.get() instanceof Rejoin) return Afterwards.REJOIN;
        if (reason.filter(INCOMPATIBLE_CONFIG::equals).isPresent()) {
            LOG.error(
                    "the cluster at {} rejected this node, because its settings differ; the log of"
                            + " the node there names these settings, with both values",
                    program.nodes());
        }
        return Terminations.afterwards(system);
    }
}
