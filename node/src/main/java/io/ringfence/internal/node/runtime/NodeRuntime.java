package io.ringfence.internal.node.runtime;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import io.ringfence.Afterwards;
import io.ringfence.internal.replica.config.GuestConfig;
import io.ringfence.internal.replica.context.HostSetup;
import io.ringfence.internal.replica.core.StoredState;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.Schema;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.journal.ReplicaTaken;
import io.ringfence.persistence.internal.postgres.DatabaseReadiness;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the actor systems of one node, one after another, on the same database. An actor system
 * terminates when the cluster downs it, or when its replica cannot support a leader. The next one
 * joins as a new member, with the same journal. Not thread-safe.
 */
public final class NodeRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final Duration DATABASE_LIMIT = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final NodeName name;
    private final NodeDatabase database;
    private final ShutdownSequence shutdown;
    private final NodeProgram program;
    private final Consumer<ActorSystem<?>> groups;
    private final Consumer<String> unavailable;
    private NodePlace place;
    private ActorSystemRun current;

    /**
     * @param groups starts the groups on each actor system
     * @param unavailable receives the reason, for clients, why the node has no actor system
     */
    public NodeRuntime(
            NodePlace place,
            NodeDatabase database,
            ShutdownSequence shutdown,
            NodeProgram program,
            Consumer<ActorSystem<?>> groups,
            Consumer<String> unavailable) {
        this.name = new NodeName(place, !program.suppliesSystem());
        this.place = place;
        this.database = database;
        this.shutdown = shutdown;
        this.program = program;
        this.groups = groups;
        this.unavailable = unavailable;
    }

    /**
     * Starts the first actor system, once the database accepts writes. Waits for the seeds listed
     * before this node, and bootstraps the cluster if they are down.
     *
     * @throws StartupException when the node cannot start
     */
    public void startInOrder() throws InterruptedException {
        current = start(false);
    }

    /**
     * Starts the first actor system without waiting for other seeds: only the first seed bootstraps
     * a cluster.
     *
     * @throws StartupException when the node cannot start
     */
    public void start() throws InterruptedException {
        Database running = prepareDatabase();
        Config settings = givenSettings();
        if (GuestConfig.isGuest(settings)) {
            for (String group : place.groups()) {
                StoredState.checkSizes(group, place.replica(), settings, running);
            }
        }
        program.check(running, database.acquireOwnership(place));
        name.warnOfDnsCache();
        name.awaitAddress(settings, shutdown);
        place = name.place(settings);
        current = start(running, place.seeds(), false);
    }

    /**
     * Runs until the process is told to stop, or the replica cannot continue.
     *
     * @return whether it stopped cleanly. Otherwise it needs an operator, and the log says why
     */
    public boolean run() throws InterruptedException {
        Afterwards afterwards = await();
        while (afterwards == Afterwards.REJOIN && !shutdown.requested()) {
            unavailable.accept("the node has left the cluster, and is joining it again");
            if (current.joinFailed() && !place.isSeed() && !place.seeds().isEmpty()) {
                LOG.warn(
                        "no cluster responds at {}, and this node, {}, is none of these seeds."
                                + " Check that they run, and their hosts and ports",
                        place.seeds(),
                        place.own());
            }
            LOG.info("joining the cluster again");
            current = startAgain(current.joinFailed());
            afterwards = await();
        }
        if (afterwards != Afterwards.FAIL || shutdown.requested()) return true;
        LOG.error(
                "this replica cannot continue, and needs an operator; the reason is "
                        + "in the lines above");
        return false;
    }

    private Afterwards await() throws InterruptedException {
        try {
            return current.await(database, name);
        } finally {
            shutdown.clearCurrent();
        }
    }

    private Database prepareDatabase() throws InterruptedException {
        Database running = database.running();
        DatabaseReadiness.await(running, DATABASE_LIMIT);
        database.acquireOwnership(place);
        Schema.prepare(running);
        database.recordStore();
        return running;
    }

    private ActorSystemRun start(boolean joinFailed) throws InterruptedException {
        Database running = prepareDatabase();
        place = name.place(givenSettings());
        List<HostPort> seeds =
                program.suppliesSystem() ? place.seeds() : inOrder(running, joinFailed);
        return start(running, seeds, joinFailed);
    }

    /**
     * After a failed join, listening seeds have had enough time, so their timeout is not raised.
     */
    private ActorSystemRun start(Database running, List<HostPort> seeds, boolean joinFailed)
            throws InterruptedException {
        Config settings = name.settingsAt(place, program.settings(seeds, place.own()));
        if (program.suppliesSystem()) return start(running, settings, JoinDeadline.NONE);
        JoinDeadline deadline = JoinDeadline.of(settings, seeds, place.groups().size());
        if (!joinFailed) settings = SeedOrder.withSeedTimeout(settings, place, seeds);
        return start(running, deadline.configure(settings), deadline);
    }

    private Config givenSettings() {
        return program.settings(place.seeds(), place.own());
    }

    private List<HostPort> inOrder(Database running, boolean joinFailed)
            throws InterruptedException {
        return SeedOrder.inOrder(
                place,
                joinFailed,
                shutdown,
                () -> SoleVoter.isThisNode(place, givenSettings(), running));
    }

    private ActorSystemRun start(Database running, Config settings, JoinDeadline deadline)
            throws InterruptedException {
        // Finding the cluster takes a while, in which the database session may end.
        Ownership ownership = database.acquireOwnership(place);
        HostSetup host =
                new HostSetup(
                        place.groups(),
                        program.isTrial(),
                        ownership,
                        () -> database.reacquireOwnership(place));
        ActorSystemRun run;
        shutdown.beginCreation();
        try {
            run = new ActorSystemRun(place, settings, running, host, program, deadline);
        } catch (Throwable e) {
            shutdown.clearCurrent();
            throw e;
        }
        shutdown.setCurrent(run.system());
        try {
            run.startGroups(groups);
            return run;
        } catch (Throwable e) { // Akka throws InterruptedException without declaring it
            shutdown.clearCurrent();
            run.system().terminate();
            throw e;
        }
    }

    /**
     * A node that has run before retries after any error, because nothing else would restart it. It
     * gives up only if another process runs its replica.
     */
    private ActorSystemRun startAgain(boolean joinFailed) throws InterruptedException {
        while (true) {
            try {
                return start(joinFailed);
            } catch (ReplicaTaken e) {
                throw e;
            } catch (StartupException e) {
                unavailable.accept(e.getMessage());
                LOG.warn("cannot join the cluster yet: {}", e.getMessage());
                shutdown.pause(RETRY_INTERVAL);
            } catch (RuntimeException e) {
                unavailable.accept("the node cannot start again yet: " + e);
                LOG.warn("cannot join the cluster yet", e);
                shutdown.pause(RETRY_INTERVAL);
            }
        }
    }
}
